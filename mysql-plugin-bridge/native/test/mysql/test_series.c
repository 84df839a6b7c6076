// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Which DDL the series of MySQL read alike.
#include "samples.h"

#include "mysql/statements/series.h"

enum { V80 = 80033, V84 = 80402, V97 = 90704 };

// `word` is where the difference is found; empty: nowhere.
static const struct {
    struct version_range versions;
    const char *word;
    const char *text;
} CASES[] = {
    {{V84, V97}, "VECTOR", "CREATE TABLE t (a VECTOR(3))"},
    {{V84, V97}, "vector", "ALTER TABLE t ADD after vector"},
    {{V84, V97}, "", "CREATE TABLE vector (vector INT, a TEXT DEFAULT 'a VECTOR', KEY (vector)) /* a VECTOR */"},
    {{V97, V97 + 1}, "", "CREATE TABLE t (a VECTOR(3))"},
    {{V80, V84}, "", "CREATE TABLE t (a CHAR(32) AS (MD5(b)))"},
    {{V80, V97}, "MD5", "CREATE TABLE t (a CHAR(32) AS (`MD5` (b)))"},
    {{V84, V97}, "", "CREATE VIEW v AS SELECT md5, d.md5(a), t.library, @external, `cube` FROM t"},
    {{V84, V97}, "library", "RENAME TABLE t TO library"},
    {{V84, V97}, "REFERENCES", "CREATE TABLE t (a INT, FOREIGN KEY (a) REFERENCES p (a), b INT REFERENCES p (a))"},
    {{V84, V97}, "REFERENCES", "ALTER TABLE t ADD FOREIGN KEY (a, b) REFERENCES d.p ON DELETE CASCADE"},
    {{V84, V97}, "", "ALTER TABLE t ADD FOREIGN KEY (a, b) REFERENCES d.p (a, b) ON DELETE SET NULL ON UPDATE CASCADE"},
    {{V84, V97}, "", "GRANT REFERENCES, SELECT ON d.* TO u"},
    {{V84, V97}, "/*!90100", "ALTER TABLE t ADD a INT /*!90100 , ADD b INT */"},
    {{V84, V97}, "/*!090100", "ALTER TABLE t /*!090100 FORCE */"},
    {{V84, V97}, "", "CREATE TABLE t (a INT COMMENT '/*!90100') /*!80016 ENCRYPTION = 'N' */ /*!100100 PAGE_CHECKSUM = 1 */"},
    {{V84, V97}, "USING", "ALTER PROCEDURE p USING (l)"},
    {{V84, V97}, "", "CREATE PROCEDURE p() LANGUAGE SQL SELECT 1 FROM a JOIN b USING (id)"},
    {{V84, V97}, "DUALITY", "CREATE JSON DUALITY VIEW v AS SELECT 1"},
    {{V84, V97}, "AS", "CREATE USER u IDENTIFIED WITH 'caching_sha2_password' AS '$B$00A$salt and hash'"},
    {{V84, V97}, "", "CREATE USER u IDENTIFIED WITH 'caching_sha2_password' AS '$A$00A$salt and hash'"},
    {{V80, V84}, "mysql_native_password", "ALTER USER u IDENTIFIED WITH 'mysql_native_password' AS '*00'"},
    {{V80, V84}, "ALL", "GRANT ALL PRIVILEGES ON *.* TO u"},
    {{V80, V84}, "", "GRANT ALL ON d.* TO u"},
    {{V80, V84}, "", "REVOKE ALL ON *.* FROM u"},
    {{V80, V84}, "sys", "GRANT SELECT ON `sys`.version TO u"},
    {{V80, V84}, "AUTO_INCREMENT", "CREATE TABLE t (id DOUBLE(8, 2) AUTO_INCREMENT PRIMARY KEY)"},
    {{V80, V84}, "", "CREATE TABLE t (price DOUBLE, id INT AUTO_INCREMENT PRIMARY KEY) PARTITION BY KEY () PARTITIONS 2"},
    {{V80, V84}, "KEY", "CREATE TABLE t (a VARCHAR(9), PRIMARY KEY (a(5))) PARTITION BY KEY ()"},
    {{V80, V84}, "$b$", "CREATE TABLE t ($a INT, $b$ INT)"},
    {{V84, V97}, "/", "ALTER TABLE t ADD q DOUBLE DEFAULT (n / 7)"},
    {{V84, V97}, "/", "CREATE TABLE t (n INT, q DOUBLE AS (n / 7) STORED) START TRANSACTION"},
    {{V84, V97}, "", "CREATE TABLE t (n INT, q DOUBLE AS (n / 7) STORED)"},
    {{V80, V84}, "", "ALTER TABLE t ADD q DOUBLE AS (n / 7) STORED"},
    {{V80, V84}, "REPLICA", "ALTER EVENT e DISABLE ON REPLICA"},
};

static bool finds(const char *text, const char *database, struct version_range versions, struct series_difference *found) {
    return series_find_difference(&(struct statement){text, strlen(text), 0, versions.oldest}, database, versions, found);
}

int main(void) {
    int failures = 0;
    struct series_difference found;
    for (size_t i = 0; i < COUNT(CASES); i++) {
        const struct token word = finds(CASES[i].text, "d", CASES[i].versions, &found) ? found.word : (struct token){.at = ""};
        if (word.length != strlen(CASES[i].word) || memcmp(word.at, CASES[i].word, word.length) != 0) {
            fprintf(stderr, "%s: finds \"%.*s\" instead of \"%s\"\n", CASES[i].text, (int)word.length, word.at, CASES[i].word);
            failures++;
        }
    }
    CHECK(failures == 0);
    const struct version_range both = {V84, V97};
    CHECK(finds("CREATE TABLE d.t LIKE user", "mysql", both, &found) && !finds("CREATE USER u", "mysql", both, &found));
    CHECK(finds("CREATE TABLE manual (a INT)", "d", both, &found) && !found.is_silent);
    CHECK(finds("CREATE TABLE manual (a INT REFERENCES p (a))", "d", both, &found) && found.is_silent);
    static const char expression[] = "concat(`quote`, '/', str_to_date(`a`, '%d/%m'), (`n` / 7))";
    struct text words = {0};
    series_add_changed_words(&(struct statement){expression, strlen(expression), 0, V84}, &words);
    CHECK(strcmp(words.at, "str_to_date() /() ") == 0);
    CHECK(series_find_changed_word(words.at, both, &found) && *found.word.at == '/');
    CHECK(!series_find_changed_word(words.at, (struct version_range){V84, V84 + 1}, &found));
    text_free(&words);
    puts("series: ok");
    return 0;
}
