// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the call of a function, that is a name before a parenthesis, says about its statement. A name that is not here belongs to somebody's
 * own function, in which anything may happen. A name that only some servers have is taken for the server's.
 */
enum SqlFunction {
    LOCK(SqlTraits.NAMED_LOCK, "get_lock"),
    UNLOCK(SqlTraits.NAMED_UNLOCK, "release_lock release_all_locks"),
    FOUND_ROWS(SqlTraits.LOOKS_BACK | SqlFacts.ASKS_FOUND_ROWS, "found_rows"),
    ROW_COUNT(SqlTraits.LOOKS_BACK | SqlFacts.ASKS_ROW_COUNT, "row_count"),
    LAST_GTID(SqlTraits.LOOKS_BACK | SqlFacts.ASKS_LAST_GTID, "wsrep_last_written_gtid"),
    /** Of an earlier statement. */
    OUTCOME(SqlTraits.LOOKS_BACK, "lastval wsrep_last_seen_gtid"),
    CONNECTION_ID(SqlFacts.ASKS_CONNECTION_ID, "connection_id"),
    GENERATED_KEY(SqlTraits.LAST_INSERT_ID, "last_insert_id"),
    CLOCK_OR_CHANCE(SqlTraits.TIMES, """
        now sysdate curdate curtime current_date current_time current_timestamp localtime localtimestamp utc_date utc_time
        utc_timestamp rand uuid uuid_short uuid_v4 uuid_v7 sys_guid random_bytes encrypt"""),
    /** The clock only without arguments. */
    UNIX_TIME(0, "unix_timestamp"),
    /** Writes, or asks for named locks. */
    OF_WRITER(SqlFacts.WRITES_OR_LOCKS, "is_free_lock is_used_lock nextval setval"),
    /** Answers for its server only. */
    OF_SERVER(0, """
        binlog_gtid_pos load_file master_gtid_wait master_pos_wait
        wsrep_sync_wait_upto_gtid gtid_subset gtid_subtract wait_for_executed_gtid_set source_pos_wait ps_current_thread_id
        ps_thread_id"""),
    /** Not a function, yet may stand before a parenthesis. */
    SYNTAX(0, """
        against all and any as between binary by case cast char character check columns constraint cross cube cycle date datetime
        dec decimal dimension distinct distinctrow div double else enum escape except exists explain fixed float for force foreign
        from full group having ignore in index indexes inner int integer intersect interval into is join json key keys lateral
        like limit match mediumint member minus mod national natural nchar nested not numeric nvarchar of offset on or ordinality
        order outer over partition partitions path persistent precision primary procedure range real recursive references regexp
        returning rlike rollup row rows select separator set signed smallint some sounds sql_cache sql_no_cache
        sql_calc_found_rows straight_join table text than then time timestamp tinyint to union unique unsigned update use using
        value values varbinary varchar vector when where window with xor year bigint bit blob high_priority sql_small_result
        sql_big_result sql_buffer_result"""),
    PLAIN(0, """
        abs acos add_months adddate addtime aes_decrypt aes_encrypt analyse any_value asbinary ascii asin astext aswkb aswkt atan
        atan2 avg benchmark bin bin_to_uuid bit_and bit_count bit_length bit_or bit_xor boundary buffer ceil ceiling centroid
        char_length character_length charset chr coalesce coercibility collation column_add column_check column_create
        column_delete column_exists column_get column_json column_list compress concat concat_operator_oracle concat_ws conv
        convert convert_tz convexhull cos cot count crc32 crc32c cume_dist current_role current_user database date_add date_diff
        date_format date_sub datediff day dayname dayofmonth dayofweek dayofyear decode decode_histogram decode_oracle default
        degrees dense_rank des_decrypt des_encrypt elt encode endpoint envelope exp export_set exteriorring extract extractvalue
        field find_in_set first_value floor format format_bytes format_pico_time from_base64 from_days from_unixtime
        geomcollfromtext geomcollfromwkb geometrycollection geometrycollectionfromtext geometrycollectionfromwkb geometryfromtext
        geometryfromwkb geometryn geometrytype geomfromtext geomfromwkb get_format glength greatest group_concat grouping hex hour
        if ifnull inet6_aton inet6_ntoa inet_aton inet_ntoa insert instr interiorringn is_ipv4 is_ipv4_compat is_ipv4_mapped
        is_ipv6 is_uuid isclosed isempty isnull isring issimple json_array json_array_append json_array_insert
        json_array_intersect json_arrayagg json_compact json_contains json_contains_path json_depth json_detailed json_equals
        json_exists json_extract json_insert json_key_value json_keys json_length json_loose json_merge json_merge_patch
        json_merge_preserve json_normalize json_object json_object_filter_keys json_object_to_array json_objectagg json_overlaps
        json_pretty json_query json_quote json_remove json_replace json_schema_valid json_schema_validation_report json_search
        json_set json_storage_free json_storage_size json_table json_type json_unquote json_valid json_value kdf lag last_day
        last_value lcase lead least left length lengthb linefromtext linefromwkb linestring linestringfromtext linestringfromwkb
        ln locate log log10 log2 lower lpad lpad_oracle ltrim ltrim_oracle make_set makedate maketime max mbrcontains mbrcoveredby
        mbrcovers mbrdisjoint mbrequal mbrequals mbrintersects mbroverlaps mbrtouches mbrwithin md5 median microsecond mid min
        minute mlinefromtext mlinefromwkb month monthname months_between mpointfromtext mpointfromwkb mpolyfromtext mpolyfromwkb
        multilinestring multilinestringfromtext multilinestringfromwkb multipoint multipointfromtext multipointfromwkb
        multipolygon multipolygonfromtext multipolygonfromwkb mysql_query_attribute_string
        name_const natural_sort_key nth_value ntile nullif numgeometries
        numinteriorrings numpoints nvl nvl2 oct octet_length old_password ord password percent_rank percentile_cont
        percentile_disc period_add period_diff pi point pointfromtext pointfromwkb pointn pointonsurface polyfromtext polyfromwkb
        polygon polygonfromtext polygonfromwkb position pow power quarter quote radians rank regexp_instr regexp_like
        regexp_replace regexp_substr repeat replace replace_oracle reverse right roles_graphml round row_number rpad rpad_oracle
        rtrim rtrim_oracle schema sec_to_time second session_user sformat sha sha1 sha2 sign sin sleep soundex space sqrt srid
        st_area st_asbinary st_asgeojson st_astext st_aswkb st_aswkt st_boundary st_buffer st_buffer_strategy st_centroid
        st_collect st_contains st_convexhull st_crosses st_difference st_dimension st_disjoint st_distance st_distance_sphere
        st_endpoint st_envelope st_equals st_exteriorring st_geohash st_geomcollfromtext st_geomcollfromwkb
        st_geometrycollectionfromtext st_geometrycollectionfromwkb st_geometryfromtext st_geometryfromwkb st_geometryn
        st_geometrytype st_geomfromgeojson st_geomfromtext st_geomfromwkb st_interiorringn st_intersection st_intersects
        st_isclosed st_isempty st_isring st_issimple st_isvalid st_latfromgeohash st_latitude st_length st_linefromtext
        st_linefromwkb st_linestringfromtext st_linestringfromwkb st_longfromgeohash st_longitude st_makeenvelope st_mlinefromtext
        st_mlinefromwkb st_mpointfromtext st_mpointfromwkb st_mpolyfromtext st_mpolyfromwkb st_multilinestringfromtext
        st_multilinestringfromwkb st_multipointfromtext st_multipointfromwkb st_multipolygonfromtext st_multipolygonfromwkb
        st_numgeometries st_numinteriorrings st_numpoints st_overlaps st_pointfromgeohash st_pointfromtext st_pointfromwkb
        st_pointn st_pointonsurface st_polyfromtext st_polyfromwkb st_polygonfromtext st_polygonfromwkb st_relate st_simplify
        st_srid st_startpoint st_symdifference st_touches st_transform st_union st_validate st_within st_x st_y startpoint
        statement_digest statement_digest_text std stddev stddev_pop stddev_samp str_to_date strcmp subdate substr substr_oracle
        substring substring_index subtime sum system_user tan time_format time_to_sec timediff timestampadd timestampdiff
        to_base64 to_char to_date to_days to_number to_seconds trim trim_oracle trunc truncate ucase uncompress
        uncompressed_length unhex updatexml upper user uuid_to_bin validate_password_strength var_pop var_samp variance
        vec_distance vec_distance_cosine vec_distance_euclidean vec_fromtext vec_totext version week weekday weekofyear
        weight_string yearweek from_vector geomcollection icu_version st_frechetdistance st_hausdorffdistance st_lineinterpolatepoint
        st_lineinterpolatepoints st_pointatdistance st_swapxy string_to_vector to_vector vector_dim vector_to_string""");

    /** With MySQL such a name belongs to a stored function, and applications do call theirs {@code nextval} or {@code nvl}. */
    private static final String NOT_IN_MYSQL = """
        add_months analyse asbinary astext aswkb aswkt binlog_gtid_pos boundary buffer centroid chr column_add column_check
        column_create column_delete column_exists column_get column_json column_list concat_operator_oracle convexhull crc32c
        date_diff decode decode_histogram decode_oracle des_decrypt des_encrypt encode encrypt endpoint envelope exteriorring
        geomcollfromtext geomcollfromwkb geometrycollectionfromtext geometrycollectionfromwkb geometryfromtext geometryfromwkb
        geometryn geometrytype geomfromtext geomfromwkb glength interiorringn isclosed isempty isring issimple json_array_intersect
        json_compact json_detailed json_equals json_exists json_key_value json_loose json_normalize json_object_filter_keys
        json_object_to_array json_query kdf lastval lengthb linefromtext linefromwkb linestringfromtext linestringfromwkb lpad_oracle
        ltrim_oracle master_gtid_wait mbrequal median mlinefromtext mlinefromwkb months_between mpointfromtext mpointfromwkb
        mpolyfromtext mpolyfromwkb multilinestringfromtext multilinestringfromwkb multipointfromtext multipointfromwkb
        multipolygonfromtext multipolygonfromwkb natural_sort_key nextval numgeometries numinteriorrings numpoints nvl nvl2
        old_password percentile_cont percentile_disc pointfromtext pointfromwkb pointn pointonsurface polyfromtext polyfromwkb
        polygonfromtext polygonfromwkb replace_oracle rpad_oracle rtrim_oracle setval sformat st_boundary st_isring st_pointonsurface
        st_relate startpoint substr_oracle sys_guid to_char to_date to_number trim_oracle trunc uuid_v4 uuid_v7 vec_distance
        vec_distance_cosine vec_distance_euclidean vec_fromtext vec_totext wsrep_last_seen_gtid wsrep_last_written_gtid
        wsrep_sync_wait_upto_gtid""";

    private static final SqlWords<SqlFunction> WORDS = words("");
    private static final SqlWords<SqlFunction> WORDS_OF_MYSQL = words(NOT_IN_MYSQL);

    /** The bits of {@link SqlTraits} and {@link SqlFacts} that it sets. */
    final long traits;
    private final String names;

    SqlFunction(final long traits, final String names) {
        this.traits = traits;
        this.names = names;
    }

    private static SqlWords<SqlFunction> words(final String without) {
        final Map<String, SqlFunction> words = new HashMap<>();
        for (final SqlFunction function : values()) {
            for (final String name : function.names.split("\\s+")) {
                if (words.put(name, function) != null) {
                    throw new AssertionError(name + " is there twice");
                }
            }
        }
        Arrays.stream(without.split("\\s+")).forEach(words::remove);
        return new SqlWords<>(words);
    }

    /** Null: no server has it by itself. */
    static @Nullable SqlFunction find(final byte[] text, final int from, final int to, final boolean isOfMysql) {
        return (isOfMysql ? WORDS_OF_MYSQL : WORDS).find(text, from, to);
    }
}
