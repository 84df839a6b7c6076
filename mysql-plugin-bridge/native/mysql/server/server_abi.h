// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The binary interface between a stock MySQL server and its plugins on 64-bit Linux, as far as this plugin needs it.
#ifndef CARILLON_MYSQL_SERVER_ABI_H
#define CARILLON_MYSQL_SERVER_ABI_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef struct server_thread THD;
typedef struct server_charset CHARSET;

struct server_text {
    const char *at;
    size_t length;
};

// ---- the descriptor of a plugin
enum { PLUGIN_INTERFACE_VERSION = 0x010B, PLUGIN_AUDIT = 5, PLUGIN_REPLICATION = 6, PLUGIN_LICENSE_GPL = 1, PLUGIN_NO_INSTALL = 1 };
enum { PLUGIN_NO_UNINSTALL = 2, AUDIT_INTERFACE_VERSION = 0x0401, REPLICATION_INTERFACE_VERSION = 0x0400 };

struct plugin_descriptor {
    int type;
    void *info;
    const char *name;
    const char *author;
    const char *description;
    int license;
    int (*init)(void *plugin);
    int (*check_uninstall)(void *plugin);
    int (*deinit)(void *plugin);
    unsigned version;
    struct shown *status;
    void **variables;
    void *reserved;
    unsigned long flags;
};

// ---- status variables
enum { SHOWN_TEXT = 5, SHOWN_ARRAY = 7, SHOWN_FUNCTION = 8, SHOWN_GLOBAL = 1 };

struct shown {
    const char *name;
    void *value;
    int type;
    int scope;
};

// ---- system variables
enum {
    VARIABLE_BOOL = 1,
    VARIABLE_NUMBER = 4 | 0x80, // 64 bits without a sign
    VARIABLE_TEXT = 5,
    VARIABLE_ENUM = 6,
    VARIABLE_OF_SESSION = 0x100,
    VARIABLE_READ_ONLY = 0x200,
    VARIABLE_HIDDEN = 0x400,
    VARIABLE_NO_OPTION = 0x800,
    VARIABLE_VALUE_OPTIONAL = 0x2000
};

enum { ASSIGNED_TEXT = 0, SCOPE_OF_SESSION = 1 };

struct assigned {
    int (*type)(struct assigned *);
    const char *(*text)(struct assigned *, char *buffer, int *length);
    int (*real)(struct assigned *, double *);
    int (*integer)(struct assigned *, long long *);
};

struct variable_head {
    int flags;
    const char *name;
    const char *comment;
    int (*check)(THD *, void *variable, void *checked, struct assigned *);
    void (*update)(THD *, void *variable, void *value, const void *checked);
};

struct bool_variable {
    struct variable_head head;
    bool *value;
    bool fallback;
};

struct text_variable {
    struct variable_head head;
    char **value;
    const char *fallback;
};

struct number_variable {
    struct variable_head head;
    uint64_t *value;
    uint64_t fallback, least, most, step;
};

struct enum_names {
    size_t count;
    const char *name;
    const char **names;
    unsigned *lengths;
};

struct enum_variable {
    struct variable_head head;
    unsigned long *value;
    unsigned long fallback;
    struct enum_names *names;
};

// The server fills in `offset` and `resolve`.
struct session_variable {
    struct variable_head head;
    int offset;
    uint64_t fallback, least, most, step;
    uint64_t *(*resolve)(THD *, int offset);
};

struct session_flag {
    struct variable_head head;
    int offset;
    bool fallback;
    bool *(*resolve)(THD *, int offset); // without a session it gives the global value
};

// ---- observers. What follows the beginning of a transaction's description differs between series: struct series.
enum { OBSERVED_WHOLE = 1, GTID_AUTOMATIC = 0, ENGINE_INNODB = 12, ENGINE_BINLOG = 21, CACHE_STORAGE_OFFSET = 16 };

struct observed {
    uint32_t server_id;
    const char *server_uuid;
    uint32_t thread_id;
    uint32_t flags;
};

struct observed_gtid {
    unsigned long kind;
    int source;
    int64_t number;
};

struct observed_caches {
    char *transaction;
    char *statement;
    uint64_t limit;
    bool is_definition;
    const struct observed_table *tables;
    unsigned table_count;
};

struct observed_table {
    const char *name;
    unsigned primary_key_parts;
    int engine;
    bool cascades;
};

struct transaction_observer {
    uint32_t length;
    int (*before_dml)(struct observed *, int *refusals);
    int (*before_commit)(struct observed *);
    int (*before_rollback)(struct observed *);
    int (*after_commit)(struct observed *);
    int (*after_rollback)(struct observed *);
    int (*begin)(struct observed *, int *error);
};

struct state_observer {
    uint32_t length;
    int (*before_connections)(void *);
    int (*before_recovery)(void *);
    int (*after_engine_recovery)(void *);
    int (*after_recovery)(void *);
    int (*before_shutdown)(void *);
    int (*after_shutdown)(void *);
    int (*after_dictionary_upgrade)(void *);
};

struct receiver_observer {
    uint32_t length;
    int (*thread_starts)(void *);
    void *others[8];
};

// ---- audit events
enum { AUDIT_COMMAND = 8, AUDIT_QUERY = 9, AUDIT_CLASSES = 13, AUDIT_COMMAND_END = 2, AUDIT_QUERY_START = 1 | 2, AUDIT_QUERY_END = 4 | 8 };
enum { AUDIT_OUTERMOST_START = 1, AUDIT_OUTERMOST_END = 4, AUDIT_COMMAND_START = 1, AUDIT_PARSE = 2, AUDIT_BEFORE_PARSE = 1 };
enum { COMMAND_FIELD_LIST = 4, COMMAND_PREPARE = 22, COMMAND_EXECUTE = 23 };

struct audit_descriptor {
    int version;
    void (*release)(THD *);
    int (*notify)(THD *, int event_class, const void *event);
    unsigned long wanted[AUDIT_CLASSES];
};

enum { AUDIT_VARIABLE = 5, AUDIT_VARIABLE_SET = 2 };

// Comes before a global or persisted assignment, unless its value is DEFAULT.
struct audit_variable {
    int subclass;
    unsigned long thread_id;
    int command;
    struct server_text name;
    struct server_text value; // of a literal; NULL for most expressions
};

struct audit_command {
    int subclass;
    int status;
    unsigned long thread_id;
    int command;
};

struct audit_parse {
    int subclass;
    const int *flags;
    struct server_text text;
};

struct audit_query {
    int subclass;
    int status;
    unsigned long thread_id;
    int command;
    const char *text;
    size_t length;
    const CHARSET *charset;
};

// ---- services. A plugin exports a pointer whose value is the version that it wants, and the server replaces it.
struct transaction_outcome {
    unsigned long thread_id;
    unsigned flags;
    bool rolls_back;
    bool has_gtid;
    int source;
    int64_t number;
};

struct outcome_service {
    int (*set)(struct transaction_outcome);
};

struct session_service {
    int (*init_thread)(const void *plugin);
    void (*deinit_thread)(void);
    void *(*open)(void (*failed)(void *context, unsigned error, const char *message), void *context);
    int (*detach)(void *session);
    int (*close)(void *session);
    int (*is_available)(void);
};

struct session_info_service {
    THD *(*thread)(void *session);
    uint32_t (*id)(void *session);
};

struct security_service {
    char (*get)(THD *, void **context);
    char (*set)(THD *, void *context);
    char (*create)(void **context);
    char (*destroy)(void *context);
    void *copy;
    char (*find_account)(void *context, const char *user, const char *host, const char *address, const char *database);
    char (*get_option)(void *context, const char *name, void *value);
    char (*set_option)(void *context, const char *name, void *value);
};

enum { COMMAND_QUERY = 3, RESULTS_AS_TEXT = 1, COMMAND_ALLOWED_TO_PLUGINS = 1 << 16 };
enum { COMMAND_CHANGES_DATA = 1 << 0, COMMAND_COMMITS_AT_END = 1 << 7 }; // further bits of sql_command_flags

struct command_query {
    const char *text;
    unsigned length;
    void *parameters;
    unsigned long parameter_count;
    char rest_of_union[64];
};

struct command_callbacks {
    int (*begin_columns)(void *, unsigned count, unsigned flags, const CHARSET *);
    int (*column)(void *, const void *, const CHARSET *);
    int (*end_columns)(void *, unsigned status, unsigned warnings);
    int (*begin_row)(void *);
    int (*end_row)(void *);
    void (*abort_row)(void *);
    unsigned long (*capabilities)(void *);
    int (*null)(void *);
    int (*integer)(void *, long long);
    int (*long_integer)(void *, long long, unsigned is_unsigned);
    int (*decimal)(void *, const void *);
    int (*real)(void *, double, uint32_t decimals);
    int (*date)(void *, const void *);
    int (*time)(void *, const void *, unsigned decimals);
    int (*datetime)(void *, const void *, unsigned decimals);
    int (*text)(void *, const char *, size_t, const CHARSET *);
    void (*ok)(void *, unsigned status, unsigned warnings, unsigned long long rows, unsigned long long id, const char *message);
    void (*error)(void *, unsigned error, const char *message, const char *state);
    void (*shutdown)(void *, int is_server);
    bool (*is_alive)(void *);
};

struct command_service {
    int (*run)(void *session, int command, const struct command_query *, const CHARSET *, const struct command_callbacks *, int results,
               void *context);
};

// ---- collations
struct collation_functions {
    void *first[3];
    int (*compare)(const CHARSET *, const uint8_t *a, size_t a_length, const uint8_t *b, size_t b_length); // pads where it does
    void *others[6];
    void (*hash)(const CHARSET *, const uint8_t *text, size_t length, uint64_t *hash, uint64_t *step);
};

struct server_charset {
    unsigned number;
    char others[188];
    const struct collation_functions *collation;
};

enum { COLLATION_BINARY = 63, COLLATION_UTF8MB4 = 255 };

// ---- the beginning of a table that a session has open
struct open_table {
    const void *share;
    void *const *const *handler; // which begins with the methods of its engine
};

// ---- facts of a session
enum { BINLOG_FORMAT_ROW = 2, BINLOG_OFF = 3, ROW_IMAGE_FULL = 2, ISOLATION_REPEATABLE_READ = 2 };
enum { OPTION_BINARY_LOG = 1 << 18, OPTION_BEGIN = 1 << 20, OPTION_IN_TRANSACTION = 1 << 19 | OPTION_BEGIN };
enum { SEVERITY_WARNING = 1, ACCESS_EXECUTE = 1 << 18, ACCESS_ALTER_ROUTINE = 1 << 24 };
enum routine_type { ROUTINE_FUNCTION = 1, ROUTINE_PROCEDURE = 2, ROUTINE_LIBRARY = 5 };

// Bits of sql_mode, beside those of lexer.h.
// REAL_AS_FLOAT, PIPES_AS_CONCAT, ANSI_QUOTES, IGNORE_SPACE and HIGH_NOT_PRECEDENCE.
#define MODES_OF_GRAMMAR (0xFULL | 1ULL << 29)
#define MODE_NO_UNSIGNED_SUBTRACTION (1ULL << 6)
#define MODE_ANSI (1ULL << 18)
#define MODE_NO_AUTO_VALUE_ON_ZERO (1ULL << 19)
#define MODE_STRICT_TRANS_TABLES (1ULL << 21)
#define MODE_STRICT_ALL_TABLES (1ULL << 22)
#define MODE_NO_ZERO_IN_DATE (1ULL << 23)
#define MODE_NO_ZERO_DATE (1ULL << 24)
#define MODE_ALLOW_INVALID_DATES (1ULL << 25)
#define MODE_PAD_CHAR_TO_FULL_LENGTH (1ULL << 31)
#define MODE_TIME_TRUNCATE_FRACTIONAL (1ULL << 32)

struct grant {
    bool is_granted;
    bool is_grantable;
};

struct server_locale {
    unsigned number;
};

enum server_error {
    ER_KEY_NOT_FOUND = 1032,
    ER_CON_COUNT_ERROR = 1040,
    ER_BAD_HOST_ERROR = 1042,
    ER_HANDSHAKE_ERROR = 1043,
    ER_ACCESS_DENIED_ERROR = 1045,
    ER_UNKNOWN_COM_ERROR = 1047,
    ER_BAD_DB_ERROR = 1049,
    ER_DUP_ENTRY = 1062,
    ER_NO_SUCH_THREAD = 1094,
    ER_UNKNOWN_ERROR = 1105,
    ER_HOST_IS_BLOCKED = 1129,
    ER_NONEXISTING_GRANT = 1141,
    ER_NO_SUCH_TABLE = 1146,
    ER_CANT_DO_THIS_DURING_AN_TRANSACTION = 1179,
    ER_ERROR_DURING_COMMIT = 1180,
    ER_LOCK_WAIT_TIMEOUT = 1205,
    ER_LOCK_DEADLOCK = 1213,
    ER_SPECIFIC_ACCESS_DENIED_ERROR = 1227,
    ER_WRONG_VALUE_FOR_VAR = 1231,
    ER_NOT_SUPPORTED_YET = 1235,
    ER_WARN_USING_OTHER_HANDLER = 1266,
    ER_OPTION_PREVENTS_STATEMENT = 1290,
    ER_UNKNOWN_TIME_ZONE = 1298,
    ER_QUERY_INTERRUPTED = 1317,
    ER_CANT_CREATE_USER_WITH_GRANT = 1410,
    ER_BINLOG_UNSAFE_ROUTINE = 1418,
    ER_ROW_IS_REFERENCED = 1451,
    ER_NO_REFERENCED_ROW = 1452,
    ER_NOT_VALID_PASSWORD = 1819,
    ER_MUST_CHANGE_PASSWORD = 1820,
    ER_QUERY_TIMEOUT = 3024,
    ER_RUN_HOOK_ERROR = 3100,
    ER_SESSION_WAS_KILLED = 3169,
    ER_MANDATORY_ROLE = 3628,
    ER_REGEXP_STACK_OVERFLOW = 3698,
    ER_REGEXP_TIME_OUT = 3699,
    ER_RESTART_SERVER_FAILED = 3707,
    ER_SYSTEM_USER_IN_MANDATORY_ROLES = 3897,
    ER_SCHEMA_DIR_EXISTS = 3678,
    ER_INNODB_MAX_ROW_VERSION = 4092,
    ER_INNODB_INSTANT_ADD_MAX_FIELDS = 4158
};

_Static_assert(sizeof(struct plugin_descriptor) == 112 && sizeof(struct variable_head) == 40, "descriptors");
_Static_assert(offsetof(struct observed, thread_id) == 16 && offsetof(struct observed_caches, tables) == 32, "transactions");
_Static_assert(sizeof(struct observed_table) == 24 && sizeof(struct transaction_outcome) == 32, "transactions");
_Static_assert(offsetof(struct audit_query, text) == 24 && offsetof(struct server_charset, collation) == 192, "statements");

#endif
