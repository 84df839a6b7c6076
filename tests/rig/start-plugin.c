// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

// start-plugin LIBRARY: loads a plugin and starts it as MySQL does, on a machine that has no MySQL.
#include <dlfcn.h>
#include <stdio.h>

// The beginning of a plugin's declaration.
struct declaration {
    int type;
    void *info;
    const char *name;
    const char *author;
    const char *description;
    int license;
    int (*start)(void *plugin);
};

int main(int count, char **arguments) {
    void *library = count == 2 ? dlopen(arguments[1], RTLD_NOW) : NULL;
    const struct declaration *plugin = library ? dlsym(library, "_mysql_plugin_declarations_") : NULL;
    if (!plugin) {
        fprintf(stderr, "start-plugin: %s\n", count == 2 ? dlerror() : "name one library");
        return 2;
    }
    return plugin->start(NULL);
}
