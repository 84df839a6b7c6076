# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Templates of the statements that need no knowledge of a table's columns. `{t}` and `{u}` stand for tables; `choices` has the notation."""
from consistency.tables import ID, ODD

# These change what an expression gives, and may change within a transaction.
SETTINGS_OF_EXPRESSIONS = (
    *["SET time_zone = '<+13:00|-11:00|+05:30|SYSTEM>'"] * 4,
    *["SET sql_mode = '<|ANSI|TRADITIONAL|NO_BACKSLASH_ESCAPES|NO_AUTO_VALUE_ON_ZERO|ALLOW_INVALID_DATES|PAD_CHAR_TO_FULL_LENGTH"
      "|NO_UNSIGNED_SUBTRACTION|REAL_AS_FLOAT,PIPES_AS_CONCAT>'"] * 3,
    "mysql: SET sql_mode = 'TIME_TRUNCATE_FRACTIONAL'",
    "SET lc_time_names = '<de_DE|ja_JP>'",
    'SET div_precision_increment = <0|9>',
    'SET default_week_format = <1|3|6>',
)
SETTINGS = (
    *SETTINGS_OF_EXPRESSIONS,
    'SET NAMES <latin1|utf8mb3|binary|utf8mb4 COLLATE utf8mb4_bin|cp1251|latin2 COLLATE latin2_czech_cs>',
    'SET character_set_server = <latin1|utf8mb3|utf8mb4|cp1251|utf16|binary>',
    "mariadb: SET @unused = 0 /*M!110200 , character_set_collations = '<|utf8mb4=utf8mb4_bin|latin1=latin1_bin>' */",
    'SET collation_connection = <ucs2_general_ci|utf16_bin>',
    'SET timestamp = <1000000000.5|1704155400|DEFAULT>',
    'SET auto_increment_increment = <1|7>, auto_increment_offset = <1|2>',
    f'SET insert_id = {ID}',
    'SET foreign_key_checks = <0|1>',
    'SET autocommit = <0|1>',
    'SET explicit_defaults_for_timestamp = <0|1>',
    'SET innodb_strict_mode = <0|1>',
    'SET innodb_ft_enable_stopword = 0',
    'SET collation_server = <latin1_german1_ci|utf8mb4_bin>',
    'SET default_storage_engine = <MyISAM|InnoDB|InnoDB>',
    'SET SESSION TRANSACTION ISOLATION LEVEL <READ UNCOMMITTED|READ COMMITTED|SERIALIZABLE>',
    "SET binlog_row_image = '<MINIMAL|NOBLOB|FULL>'",
    'SET wsrep_sync_wait = 1',
    'SET max_sort_length = 64, group_concat_max_len = 4, sql_select_limit = 1',
    'mysql: SET default_collation_for_utf8mb4 = utf8mb4_general_ci',
    'mysql: SET <sql_require_primary_key|sql_generate_invisible_primary_key|old_alter_table|binlog_rows_query_log_events> = 1',
    "mysql: SET <binlog_format = 'STATEMENT'|binlog_row_value_options = 'PARTIAL_JSON'|binlog_row_metadata = 'FULL'>",
    'mysql: SET <sql_quote_show_create = 0|sql_buffer_result = 1>',
    "mariadb: SET binlog_format = '<STATEMENT|MIXED|ROW>'",
    'mariadb: SET <default_storage_engine = <Aria|MEMORY>|enforce_storage_engine = InnoDB|old_passwords = 1|old_mode = 0>',
    'mariadb: SET <alter_algorithm = <INSTANT|NOCOPY|COPY>|system_versioning_alter_history = KEEP|check_constraint_checks = 0>',
    'mariadb: SET <max_statement_time = 0.002|sql_safe_updates = 1>',
    'mariadb: SET <unique_checks = 0, foreign_key_checks = 0|innodb_compression_default = 1|sql_if_exists = 1>',
    'mariadb: SET <max_heap_table_size = 16384|column_compression_threshold = 1|column_compression_zlib_wrap = 1|big_tables = 1>',
    "mariadb: SET <default_regex_flags = 'DOTALL,EXTENDED'|sql_quote_show_create = 0|sql_notes = 0|lc_messages = 'de_DE'>",
    "mariadb: SET <histogram_size = 3|histogram_type = 'SINGLE_PREC_HB'|use_stat_tables = 'PREFERABLY'|max_recursive_iterations = 2>",
    "mysql: SET <block_encryption_mode = 'aes-256-ecb'|windowing_use_high_precision = 0|cte_max_recursion_depth = 2|sql_notes = 0>",
    "mysql: SET <updatable_views_with_limit = 'NO'|innodb_ddl_threads = 1|innodb_ddl_buffer_size = 65536|lc_messages = 'de_DE'>",
    'mysql9: SET enable_cascade_triggers = 1',
)

# Each node gets its own before the program's clients connect. Some have only a global value.
GLOBAL_SETTINGS = (
    "sql_mode = '<|ANSI|TRADITIONAL|NO_BACKSLASH_ESCAPES|PAD_CHAR_TO_FULL_LENGTH>'",
    'innodb_file_per_table = 0',
    'innodb_default_row_format = <REDUNDANT|COMPACT|DYNAMIC>',
    '<innodb_strict_mode|automatic_sp_privileges|explicit_defaults_for_timestamp|innodb_ft_enable_stopword|foreign_key_checks> = <0|1>',
    'collation_server = <latin1_german1_ci|utf8mb3_general_ci>',
    "lc_time_names = 'de_DE'",
    'default_week_format = <1|3>',
    'default_storage_engine = MyISAM',
    '<max_heap_table_size = 16384|tmp_table_size = 1024|sort_buffer_size = 32768|table_open_cache = 10>',
    'div_precision_increment = <0|9>',
    'mysql: <sql_require_primary_key|sql_generate_invisible_primary_key|binlog_rows_query_log_events> = 1',
    "mysql: <binlog_row_image = 'MINIMAL'|binlog_row_metadata = 'FULL'|binlog_row_value_options = 'PARTIAL_JSON'>",
    'mariadb: <log_bin_trust_function_creators = 1|mysql56_temporal_format = 0|old_mode = 0|check_constraint_checks = 0>',
    "mariadb: <binlog_row_image = 'MINIMAL'|binlog_format = 'MIXED'|alter_algorithm = NOCOPY|innodb_compression_default = 1>",
)
GLOBAL_TIME_ZONE = "time_zone = '<+13:00|-11:00|+05:30>'"

DEFINER = '<||DEFINER = app@localhost |DEFINER = nobody@localhost >'
VIEW = f"<|SQL SECURITY INVOKER >VIEW v AS SELECT id, n<|, {ODD} AS mark> FROM {{t}}<| WHERE n != 3 WITH CHECK OPTION>"
DEFINITIONS = (
    'TRUNCATE TABLE {t}',
    'ALTER TABLE {t} <CONVERT TO|DEFAULT> CHARACTER SET <utf8mb4|utf8mb3|utf8|latin1|DEFAULT>',
    '<ANALYZE|OPTIMIZE|REPAIR|CHECK> TABLE {t}',
    'mysql: ANALYZE TABLE {t} <UPDATE|DROP> HISTOGRAM ON n',
    'FLUSH <TABLES|TABLES {t}|PRIVILEGES|STATUS>',
    '<CREATE <|UNIQUE >INDEX by_n ON {t} (n)|DROP INDEX by_n ON {t}>',
    f'CREATE {DEFINER}TRIGGER <sets|keeps> BEFORE <INSERT|UPDATE> ON {{t}} FOR EACH ROW SET NEW.n = <NEW.id|FLOOR(RAND() * 9)>',
    f'CREATE {DEFINER}TRIGGER <spreads|keeps> AFTER <INSERT|UPDATE> ON {{t}} FOR EACH ROW REPLACE INTO {{u}} (id, n) VALUES (NEW.id, 1)',
    'DROP TRIGGER IF EXISTS <sets|keeps|spreads>',
    f'CREATE OR REPLACE {DEFINER}{VIEW}',
    '<DROP VIEW IF EXISTS v|ALTER VIEW v AS SELECT id, n FROM {t}|RENAME TABLE v TO w>',
    f'CREATE {DEFINER}PROCEDURE p(x INT) BEGIN DECLARE CONTINUE HANDLER FOR 1062 DO 0; <|START TRANSACTION; >'
    'INSERT INTO {t} (id, n) VALUES (x, 1); <DELETE FROM {u} WHERE id = x + 1|TRUNCATE TABLE {u}|ALTER TABLE {u} FORCE>;<| COMMIT;> END',
    f'CREATE {DEFINER}FUNCTION f(x INT) RETURNS INT DETERMINISTIC BEGIN UPDATE {{t}} SET n = x WHERE id = x; RETURN x; END',
    f'<DROP <PROCEDURE IF EXISTS <p|other.q>|FUNCTION IF EXISTS <f|other.q>>|ALTER <PROCEDURE p|FUNCTION f> COMMENT {ODD}>',
    f'CREATE <PROCEDURE other.q() DO|FUNCTION other.q() RETURNS TEXT <|NO SQL >RETURN> {ODD}',
    "CREATE EVENT IF NOT EXISTS e ON SCHEDULE <AT '2037-01-01 00:00:00'|EVERY 1 DAY STARTS NOW() + INTERVAL 1 DAY> DO DELETE FROM {t}",
    '<DROP EVENT IF EXISTS e|ALTER EVENT e <DISABLE|ENABLE|RENAME TO other.e>>',
    'ALTER DATABASE other <CHARACTER SET latin1|COLLATE utf8mb4_bin>',
    'ALTER DATABASE <|test ><CHARACTER SET latin1|COLLATE utf8mb4_bin>',
    '<CREATE DATABASE IF NOT EXISTS|DROP DATABASE IF EXISTS> third',
    'CREATE TABLE IF NOT EXISTS <third.copy|copy> '
    '<LIKE {t}|(PRIMARY KEY (id)) <|ROW_FORMAT = COMPACT >SELECT id, n, NOW() AS made FROM {t}|LIKE scratch>',
    'CREATE TEMPORARY TABLE IF NOT EXISTS scratch <LIKE {t}|(id INT PRIMARY KEY, n INT)<| ENGINE = MyISAM>|SELECT id, n FROM {t}>',
    'DROP <TEMPORARY TABLE IF EXISTS scratch|TABLE IF EXISTS copy, scratch|TABLE copy, missing>',
    "PREPARE ddl FROM 'ALTER TABLE {t} <ADD INDEX (n)|COMMENT \"x\"|ADD extra INT|DROP extra>'; EXECUTE ddl",
    'ALTER TABLE {t} ADD extra INT, <ALTER extra SET|MODIFY extra INT> DEFAULT (<7|CONNECTION_ID()>)',
    '/* a tool */ /*!50001 ALTER TABLE {t} <ADD extra INT FIRST|DROP extra> */',
    f'CREATE TABLE IF NOT EXISTS `é` <|CHARSET = latin1 |COMMENT {ODD} >SELECT MAX(id) FROM {{t}} GROUP BY n ORDER BY MAX(id)',
    "<PREPARE later FROM 'ALTER TABLE {t} ADD <since TIMESTAMP COMMENT \"é\"|CHECK (id != 99)>'|EXECUTE later|EXECUTE later>",
    'DROP TABLE IF EXISTS sifted; CREATE TABLE sifted (PRIMARY KEY (<n|id), UNIQUE (n>)) <IGNORE|REPLACE> SELECT id, id % 3 n FROM {t}',
    'mariadb: CREATE VIEW IF NOT EXISTS v AS SELECT id, n FROM {t}',
    'mariadb: CREATE OR REPLACE TABLE copy <(PRIMARY KEY (id)) SELECT id, n FROM {t}|(PRIMARY KEY (n)) SELECT n FROM {t}|LIKE {t}>',
    'mariadb: SET STATEMENT <lock_wait_timeout = 50|time_zone = "+02:00"> FOR ALTER TABLE {t} ADD since '
    "<TIMESTAMP DEFAULT '2024-01-02 00:30:00'|DATETIME(6) DEFAULT NOW(6)|CHAR(36) DEFAULT UUID()|INT DEFAULT @@port|TEXT CHARSET utf8>",
    'mariadb: LOCK TABLES {t} <READ|WRITE>; <CREATE TABLE copy (id INT PRIMARY KEY)|ALTER TABLE <{t}|{u}> ADD extra INT|TRUNCATE TABLE {u}'
    '|DROP TABLE IF EXISTS copy|CREATE USER bob|RENAME TABLE {t} TO copy|ANALYZE TABLE {t}>; UNLOCK TABLES',
    'mariadb: <ALTER TABLE {t} <NOWAIT|WAIT 0> <ADD extra INT|DROP extra>|TRUNCATE {t} NOWAIT|DROP INDEX by_n ON {t} NOWAIT'
    '|SET STATEMENT lock_wait_timeout = 0 FOR CREATE INDEX by_n ON {t} (n)>',
    'mariadb: RENAME TABLE <scratch TO kept, kept TO scratch|scratch TO kept, {t} TO scratch, scratch TO {t}>',
    'mariadb: <CREATE SEQUENCE IF NOT EXISTS s NOCACHE INCREMENT BY 0|DROP SEQUENCE IF EXISTS s>',
    "mysql9: <CREATE LIBRARY <|IF NOT EXISTS >l LANGUAGE JAVASCRIPT AS <$$ export const a = \"it's\" $$|'é'>|DROP LIBRARY <|IF EXISTS >l"
    "|ALTER LIBRARY l COMMENT 'é'>",
    *["mysql9: CREATE OR REPLACE JSON <|RELATIONAL >DUALITY VIEW dual_v AS SELECT JSON_DUALITY_OBJECT(WITH (INSERT, UPDATE, DELETE) "
      "'_id': id, 'n': n) FROM {t}"] * 2,
    'mysql9: CREATE <VIEW IF NOT EXISTS|OR REPLACE MATERIALIZED VIEW> v AS SELECT id, n FROM {t}',
    'mysql9: <CREATE TABLE IF NOT EXISTS copy (id INT PRIMARY KEY, n INT|ALTER TABLE {u} ADD (link INT> REFERENCES {t}<| (id)>)',
    "mysql9: <ALTER TABLE {t} ADD digest CHAR(32) AS (MD5(n))|ALTER TABLE {t} /*!90000 ADD extra INT */|CREATE MASKING POLICY m(a) a>",
)

# Writes by way of the objects that DEFINITIONS create.
INDIRECT_WRITES = (
    f'CALL p({ID})',
    f'<SELECT|DO> f({ID})',
    f'<INSERT INTO v (id, n) VALUES ({ID}, 2)|UPDATE v SET n = {ID} WHERE id = {ID}>',
    f'<REPLACE INTO scratch (id, n) VALUES ({ID}, 1)|REPLACE INTO {{t}} (id, n) SELECT id, n FROM scratch>',
    f"PREPARE dml FROM 'REPLACE INTO {{t}} (id, n) VALUES (?, 5)'; SET @id = {ID}; EXECUTE dml USING @id",
    f'LOCK TABLES {{t}} WRITE; DELETE FROM {{t}} WHERE id = {ID}; UNLOCK TABLES',
    f"mysql9: <INSERT INTO dual_v VALUES (JSON_OBJECT('_id', {ID}, 'n', 1))|DELETE FROM dual_v WHERE JSON_VALUE(data, '$._id') = {ID}"
    f"|UPDATE dual_v SET data = JSON_SET(data, '$.n', {ID}) WHERE JSON_VALUE(data, '$._id') = {ID}>",
)

USER = '<ann@localhost|ann@localhost|bob>'
PRIVILEGE = '<SELECT ON test.*|INSERT, UPDATE ON {t}|UPDATE (n) ON {t}|PROCESS ON *.*|EXECUTE ON PROCEDURE p|ALL ON other.*>'
GRANTEE = f'<{USER}|app@localhost|readers><| WITH GRANT OPTION>'
ACCOUNTS = (
    *[f"CREATE USER <|IF NOT EXISTS >{USER}<| IDENTIFIED BY {ODD}| ACCOUNT LOCK| PASSWORD EXPIRE INTERVAL 9 DAY>"] * 2,
    f"ALTER USER <|IF EXISTS >{USER} <IDENTIFIED BY 'two'|ACCOUNT UNLOCK|WITH MAX_QUERIES_PER_HOUR 9|REQUIRE SSL|PASSWORD EXPIRE>",
    f"mysql: ALTER USER {USER} <IDENTIFIED BY <RANDOM PASSWORD|'one'><| RETAIN CURRENT PASSWORD>|DISCARD OLD PASSWORD|PASSWORD HISTORY 2"
    "|COMMENT 'é'|FAILED_LOGIN_ATTEMPTS 3>",
    f"mysql: SET PASSWORD <FOR {USER} = 'three'|FOR {USER} TO RANDOM>",
    f"mysql: ALTER USER {USER} IDENTIFIED <BY ''|WITH sha256_password<| BY ''>>",
    "<CREATE USER IF NOT EXISTS 'é'|GRANT SELECT ON `ö`.* TO 'é'|DROP USER IF EXISTS 'é'>",
    f"mariadb: SET PASSWORD FOR {USER} = PASSWORD('three')",
    'mariadb: <ALTER USER CURRENT_USER WITH MAX_USER_CONNECTIONS 50|GRANT SELECT ON other.* TO CURRENT_USER>',
    "mariadb: <DELETE FROM mysql.db WHERE user = 'bob'|UPDATE mysql.db SET Insert_priv = 'Y' WHERE user = 'ann'>; FLUSH PRIVILEGES",
    f'DROP USER <|IF EXISTS >{USER}<|, missing>',
    f'RENAME USER {USER} TO <bob|cat>',
    *[f'GRANT {PRIVILEGE} TO {GRANTEE}'] * 3,
    f'REVOKE <{PRIVILEGE}|ALL PRIVILEGES, GRANT OPTION> FROM {USER}',
    'REVOKE <EXECUTE|ALTER ROUTINE> ON <PROCEDURE p|FUNCTION f> FROM app@localhost',
    '<CREATE ROLE IF NOT EXISTS|CREATE ROLE|DROP ROLE IF EXISTS> readers',
    f'<GRANT readers TO|GRANT readers TO|REVOKE readers FROM> <{USER}|app@localhost>',
    f'mysql: SET DEFAULT ROLE <ALL|readers|NONE> TO {USER}',
    f'mysql9: <GRANT <EXECUTE ON LIBRARY l|CREATE_SPATIAL_REFERENCE_SYSTEM ON *.*|ALL ON *.*> TO {USER}'
    '|REVOKE EXECUTE ON LIBRARY l FROM app@localhost>',
    f"mariadb: GRANT <SELECT ON test.*|readers> TO {USER} <IDENTIFIED BY 'four'|WITH ADMIN OPTION|REQUIRE NONE>",
    f'mariadb: SET DEFAULT ROLE <readers|NONE> FOR {USER}',
)

OTHER_ENGINES = ('<MyISAM|MEMORY>', 'mariadb: Aria')
# `{l}` is the table whose rows stay on their node. No DDL here depends on its rows, so it has one outcome on all nodes.
LOCAL_DEFINITIONS = (
    'ALTER TABLE {l} <ADD extra INT<| FIRST>|DROP extra|ADD INDEX (n)|MODIFY n BIGINT|FORCE|ENGINE = <MyISAM|MEMORY>>',
    '<TRUNCATE|ANALYZE|OPTIMIZE|REPAIR|CHECK> TABLE {l}',
)
LOCAL_WRITES = (
    *[f'REPLACE INTO {{l}} (id, n) VALUES ({ID}, {ID}), ({ID}, {ID})'] * 2,
    f'<UPDATE {{l}} SET n = {ID}|DELETE FROM {{l}}> WHERE id BETWEEN {ID} AND 9',
    '<REPLACE INTO {l} (id, n) SELECT id, n FROM {t}|REPLACE INTO {t} (id, n) SELECT id, n FROM {l}> ORDER BY id',
    'UPDATE {t} x JOIN {l} y ON x.id = y.id SET <x.n = y.n|y.n = x.id|x.n = 1, y.n = 2>',
)

# DDL that keeps the rows of the ledger.
LEDGER_DEFINITIONS = (
    'ALTER TABLE ledger <ADD note INT DEFAULT 1<| FIRST>|DROP note|FORCE|MODIFY id BIGINT|ADD INDEX (id)><|, ALGORITHM = COPY>',
    'RENAME TABLE ledger TO ledger_away, ledger_away TO ledger',
    'OPTIMIZE TABLE ledger',
)
