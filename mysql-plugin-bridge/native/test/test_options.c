// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Options as the provider reads them itself: what the sidecar reads, too, must mean the same.
#include "base/provider.h"
#include "check.h"
#include "mariadb/parameters.h"

#include <stdlib.h>
#include <string.h>

static const struct {
    const char *text;
    int64_t ns;
} durations[] = {
#define DURATION(text, ns) {text, ns},
#include "durations.h"
#undef DURATION
};

static void durations_mean_what_the_sidecar_reads(void) {
    for (size_t i = 0; i < sizeof durations / sizeof durations[0]; i++) {
        const int64_t ns = options_duration(durations[i].text);
        if (ns != durations[i].ns) {
            fprintf(stderr, "'%s' is %lld\n", durations[i].text, (long long)ns);
        }
        CHECK(ns == durations[i].ns);
    }
}

static void is_found(const char *text, const char *name, const char *expected) {
    char *found = options_find(text, name);
    CHECK(expected ? found && strcmp(found, expected) == 0 : !found);
    free(found);
}

static void values_are_found_however_they_are_typed(void) {
    is_found("a=1; b = 2 ;b=3;", "b", "3");
    is_found("a=1;b=x\\;c=4;d=5", "b", "x;c=4");
    is_found("a=1;b=x\\;c=4;d=5", "c", NULL);
    is_found("a=1;\xc2\xa0" "b\xc2\xa0=\xc2\xa0" "2\xc2\xa0", "b", "2");
    is_found("\xef\xbb\xbf" "a=1", "a", "1");
    is_found("\xe3\x80\x80" "a\xe2\x80\x89=\xe2\x80\x8e" "1\xe2\x81\xa0", "a", "1");
    is_found("a=\xe2\x82\xac", "a", "\xe2\x82\xac");
    is_found("b.c = two words ;a=3", "b.c", "two words");
    is_found("ab=1", "a", NULL);
    is_found("a=;b", "a", "");
    is_found("a=;b", "b", NULL);
    is_found("", "a", NULL);
    is_found(";", "a", NULL);
}

static void becomes(const char *before, const char *changes, const char *expected) {
    char *text = options_changed(before, changes);
    CHECK(text && strcmp(text, expected) == 0);
    free(text);
}

static void changes_take_the_place_of_former_values(void) {
    becomes("", "a=1", "a=1;");
    becomes("a=1", "b=2", "a=1;b=2;");
    becomes("a=1; b=2;;", "b=3", "a=1;b=3;");
    becomes("a=x\\;b=1;b=2", " b = y\\;z ", "a=x\\;b=1; b = y\\;z ;");
    becomes("a=1", "pc.bootstrap=1; a=2; evs.evict=x", " a=2;");
    becomes("a=1;", "", "a=1;");
}

// Where systemd runs the sidecar, options may stand in its configuration.
static void what_the_sidecar_says_is_in_force(void) {
    static const char all[] = "carillon.fate_timeout = PT30S; carillon.sidecar_grace = PT1S; ";
    struct options options;
    CHECK(options_init(&options, "carillon.sidecar_grace=2 s"));
    CHECK(options.sidecar_grace == 2 * SECOND && options.fate_timeout == 10 * SECOND);
    options_keep(&options, all, sizeof all - 1);
    CHECK(options.sidecar_grace == SECOND && options.fate_timeout == 30 * SECOND);
    options_keep(&options, "a=1", 3);
    CHECK(options.sidecar_grace == SECOND && options.fate_timeout == 30 * SECOND);
    options_destroy(&options);
}

// A name that is no variable, or one that is read-only, would fail the whole statement.
static void statement_for_series_11_has_typed_values(void) {
    struct text statement = {0};
    parameters_statement(&statement, "carillon.mixed_writer=no; gcs.fc_limit=2K; pc.ignore_sb=YES; evs.suspect_timeout=PT1.5S; "
                                     "base_port=4567; repl.key_format=a'b");
    CHECK(strcmp(statement.at, "SET GLOBAL wsrep_provider_debug = @@global.wsrep_provider_debug, "
                               "GLOBAL wsrep_provider_evs_suspect_timeout = 1.500000000, GLOBAL wsrep_provider_gcs_fc_limit = 2048, "
                               "GLOBAL wsrep_provider_pc_ignore_sb = 1, GLOBAL wsrep_provider_repl_key_format = x'612762'") == 0);
    text_free(&statement);
}

int main(void) {
    statement_for_series_11_has_typed_values();
    what_the_sidecar_says_is_in_force();
    changes_take_the_place_of_former_values();
    durations_mean_what_the_sidecar_reads();
    values_are_found_however_they_are_typed();
    puts("options: ok");
    return 0;
}
