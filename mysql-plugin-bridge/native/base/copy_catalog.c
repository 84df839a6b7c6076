// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "copy_catalog.h"

#include <stdlib.h>
#include <string.h>

struct object {
    const char *name;
    const char *value;
};

struct objects {
    struct object *at;
    size_t count;
};

static int by_name(const void *one, const void *other) {
    return strcmp(((const struct object *)one)->name, ((const struct object *)other)->name);
}

// `at` is NULL if memory has run out.
static struct objects sorted_objects(char *catalog) {
    size_t lines = 1;
    for (const char *c = catalog; *c; c++) {
        lines += *c == '\n';
    }
    struct objects objects = {calloc(lines, sizeof *objects.at), 0};
    if (!objects.at) {
        return objects;
    }
    for (char *rest, *line = strtok_r(catalog, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
        const char *name = strsep(&line, "\t");
        objects.at[objects.count++] = (struct object){name, line ? line : ""};
    }
    qsort(objects.at, objects.count, sizeof *objects.at, by_name);
    return objects;
}

// NULL, or what is wrong with the copy. Either object may be NULL.
static const char *fault_of(const struct object *wanted, const struct object *found) {
    if (!wanted) {
        return "has the additional";
    }
    if (strcmp(wanted->value, COPY_CATALOG_OPTIONAL) == 0) {
        return NULL;
    }
    return !found ? "lacks" : strcmp(wanted->value, found->value) != 0 ? "differs in" : NULL;
}

static size_t count_differences(struct objects source, struct objects copy, struct text *why) {
    size_t differences = 0;
    for (size_t s = 0, c = 0; s < source.count || c < copy.count;) {
        const int order = s == source.count ? 1 : c == copy.count ? -1 : by_name(&source.at[s], &copy.at[c]);
        const struct object *wanted = order <= 0 ? &source.at[s++] : NULL;
        const struct object *found = order >= 0 ? &copy.at[c++] : NULL;
        const char *fault = fault_of(wanted, found);
        if (fault && differences++ == 0) {
            text_format(why, "it %s %s", fault, (wanted ? wanted : found)->name);
        }
    }
    return differences;
}

bool copy_catalog_differs(char *of_source, char *of_copy, struct text *why) {
    const struct objects source = sorted_objects(of_source);
    const struct objects copy = sorted_objects(of_copy);
    size_t differences = 1;
    if (source.at && copy.at) {
        differences = count_differences(source, copy, why);
    } else {
        text_format(why, "memory ran out during the comparison");
    }
    if (differences > 1) {
        text_format(why, ", which is the first of %zu differences", differences);
    }
    free(source.at);
    free(copy.at);
    return differences > 0;
}
