// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import static io.carillon.endpoint.sql.SqlStatement.assertScanned;

import org.junit.jupiter.api.Test;

/** Statements as applications, frameworks and tools send them. */
final class SqlApplicationsTest {
    @Test
    void drivers() {
        assertScanned("""
                                 | /* mysql-connector-j-9.1.0 */SELECT @@session.auto_increment_increment AS auto_increment_increment, \
            @@character_set_client AS character_set_client, @@license AS license, @@time_zone AS time_zone
                                 | SELECT @@max_allowed_packet, @@wait_timeout, @@auto_increment_increment
            SETS_SESSION         | SET character_set_results = NULL
            SETS_SESSION         | set session transaction read only
            SETS_SESSION         | SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ
            SETS_SESSION         | set autocommit=0, session_track_schema=1, sql_mode='STRICT_TRANS_TABLES'
            SETS_SESSION         | SET NAMES 'utf8mb4' COLLATE 'utf8mb4_unicode_520_ci'
            SELECTS              | SELECT 1
            SELECTS              | /* ping */ SELECT 1
            SELECTS              | SELECT 'x' AS probe FROM DUAL
            SELECTS              | SELECT VERSION()
            SELECTS              | SELECT DATABASE(), USER()
                                 | SELECT CONNECTION_ID()
            LOOKS_BACK           | SHOW WARNINGS
            LAST_INSERT_ID       | SELECT LAST_INSERT_ID()
            KILL                 | KILL QUERY 1234""");
    }

    @Test
    void wordPress() {
        assertScanned("""
            SETS_SESSION         | SET SESSION sql_mode='NO_ZERO_IN_DATE,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION'
            SELECTS              | SELECT option_name, option_value FROM wp_options WHERE autoload IN ( 'yes', 'on', 'auto-on', 'auto' )
            SELECTS              | SELECT SQL_CALC_FOUND_ROWS  wp_posts.ID FROM wp_posts  WHERE 1=1  AND ((wp_posts.post_type = 'post' AND \
            (wp_posts.post_status = 'publish' OR wp_posts.post_status = 'private')))  ORDER BY wp_posts.post_date DESC LIMIT 0, 10
            LOOKS_BACK           | SELECT FOUND_ROWS()
            SELECTS              | SELECT  t.*, tt.* FROM wp_terms AS t  INNER JOIN wp_term_taxonomy AS tt ON t.term_id = tt.term_id WHERE \
            tt.taxonomy IN ('category') AND t.name LIKE '%for update%'
            INSERTS              | INSERT INTO `wp_options` (`option_name`, `option_value`, `autoload`) VALUES ('_transient_x', \
            'a:1:{s:3:\\"a;b\\";i:1;}', \
            'no') ON DUPLICATE KEY UPDATE `option_name` = VALUES(`option_name`), `option_value` = VALUES(`option_value`)
                                 | UPDATE `wp_options` SET `option_value` = 'it\\'s; SET @a := 1 -- ' WHERE `option_name` = 'cron'
                                 | DELETE a, b FROM wp_options a, wp_options b WHERE a.option_name LIKE '\\\\_transient\\\\_%' \
            AND b.option_name = CONCAT( '_transient_timeout_', SUBSTRING( a.option_name, 12 ) ) AND b.option_value < 1766354000
            INSERTS              | INSERT IGNORE INTO `wp_options` ( `option_name`, `option_value`, `autoload` ) VALUES \
            ('core_updater.lock', '1', 'no')
            SHOWS                | SHOW FULL COLUMNS FROM `wp_options`
            SHOWS                | DESCRIBE wp_users;
            SHOWS                | SHOW TABLES LIKE 'wp\\\\_%'
            IMPLICIT_COMMIT      | CREATE TABLE wp_users (ID bigint(20) unsigned NOT NULL auto_increment, user_registered datetime NOT \
            NULL default \
            '0000-00-00 00:00:00', PRIMARY KEY  (ID), KEY user_login_key (user_login)) DEFAULT CHARACTER SET utf8mb4
            TIMES                | UPDATE wp_actionscheduler_actions a JOIN ( SELECT action_id FROM wp_actionscheduler_actions WHERE \
            claim_id = 0 \
            AND scheduled_date_gmt <= UTC_TIMESTAMP() ORDER BY priority LIMIT 25 ) b USING (action_id) SET claim_id = 7
            NAMED_LOCK           | SELECT GET_LOCK( 'wp_1_lock', 0 )""");
    }

    @Test
    void magento() {
        assertScanned("""
            SETS_SESSION         | SET SQL_MODE=''
            SETS_SESSION         | SET FOREIGN_KEY_CHECKS=0
            BEGIN                | START TRANSACTION
            COMMIT               | COMMIT
            SELECTS              | SELECT `main_table`.`entity_id`, IFNULL(`s`.`value`, `d`.`value`) AS `name` FROM \
            `catalog_product_entity` AS \
            `main_table` LEFT JOIN `v` AS `s` ON (`s`.`entity_id` = `main_table`.`entity_id`) AND (`s`.`store_id` = 1)
                                 | SELECT `si`.*, `p`.`type_id` FROM `cataloginventory_stock_item` AS `si` INNER JOIN `p` WHERE \
            (website_id=0) \
            AND (product_id IN(1, 2, 3)) ORDER BY `product_id` FOR UPDATE
                                 | UPDATE `cataloginventory_stock_item` SET `qty` = CASE product_id WHEN 1 THEN qty-1 WHEN 2 THEN qty-(2) \
            ELSE qty END
            INSERTS              | INSERT  INTO `quote` (`store_id`,`created_at`,`is_active`) VALUES (?, ?, ?) ON DUPLICATE KEY UPDATE \
            `store_id` = \
            VALUES(`store_id`)
            INSERTS              | INSERT INTO `sequence_order_1` () VALUES ()
            TEMPORARY_TABLE      | CREATE TEMPORARY TABLE IF NOT EXISTS `search_tmp_5f3a` (`entity_id` int UNSIGNED NOT NULL , `score` \
            decimal(32, 16) \
            NULL , PRIMARY KEY (`entity_id`)) ENGINE=MEMORY DEFAULT charset=utf8mb4
            TEMPORARY_TABLE      | DROP TEMPORARY TABLE IF EXISTS `search_tmp_5f3a`
            NAMED_LOCK           | SELECT GET_LOCK('magento.cron', -1);
            NAMED_UNLOCK         | SELECT RELEASE_LOCK('magento.cron');
            IMPLICIT_COMMIT      | ALTER TABLE `catalog_product_index_price_replica` DISABLE KEYS
            IMPLICIT_COMMIT      | RENAME TABLE `a` TO `a_outdated`,`a_replica` TO `a`
            IMPLICIT_COMMIT      | CREATE TRIGGER trg_a AFTER INSERT ON a FOR EACH ROW INSERT IGNORE INTO `a_cl` (`entity_id`) VALUES \
            (NEW.`entity_id`)
            IMPLICIT_COMMIT CALLS MULTIPLE | CREATE TRIGGER trg_a AFTER INSERT ON a FOR EACH ROW BEGIN \
            INSERT IGNORE INTO b VALUES (1); END""");
    }

    @Test
    void openStack() {
        assertScanned("""
            SELECTS              | SELECT 'test plain returns'
            SELECTS              | SELECT CAST('test collated returns' AS CHAR CHARACTER SET utf8mb4) COLLATE utf8mb4_bin AS anon_1
            SETS_SESSION         | SET SESSION sql_mode = 'TRADITIONAL'
            SHOWS                | SHOW VARIABLES LIKE 'sql_mode'
            SELECTS              | SELECT project.id AS project_id, project.name AS project_name FROM project WHERE project.id = \
            'default' AND \
            project.domain_id != '<<keystone.domain.root>>'
            SELECTS              | SELECT anon_1.user_id FROM (SELECT `user`.id AS user_id FROM `user` LEFT OUTER JOIN local_user ON \
            `user`.id = \
            local_user.user_id) AS anon_1
            INSERTS              | INSERT INTO revocation_event (domain_id, project_id, user_id, revoked_at) VALUES (NULL, NULL, 'a', \
            '2026-01-01')
                                 | UPDATE quota_usages SET updated_at='2026-01-01', in_use=(quota_usages.in_use + 1) WHERE \
            quota_usages.id = 5
                                 | SELECT reservations.id FROM reservations WHERE reservations.deleted = false LOCK IN SHARE MODE
                                 | SELECT instances.id FROM instances WHERE instances.uuid = 'x' LIMIT 1 FOR UPDATE
                                 | SAVEPOINT sa_savepoint_1
                                 | RELEASE SAVEPOINT sa_savepoint_1
                                 | ROLLBACK TO SAVEPOINT sa_savepoint_1
            ROLLBACK             | ROLLBACK
            IMPLICIT_COMMIT      | ALTER TABLE services ADD CONSTRAINT uniq UNIQUE (host, topic, deleted)
                                 | UPDATE alembic_version SET version_num='29e87d24a316' WHERE alembic_version.version_num = '27e647c0fad4'
            SHOWS                | DESCRIBE `keystone`.`alembic_version`""");
    }

    @Test
    void django() {
        assertScanned("""
            SETS_SESSION         | SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED
            SETS_SESSION         | SET SQL_AUTO_IS_NULL = 0
            SETS_SESSION         | SET foreign_key_checks=1
            SELECTS              | SELECT `auth_user`.`id`, `auth_user`.`password` FROM `auth_user` WHERE `auth_user`.`username` = 'a' \
            LIMIT 21
            SELECTS              | SELECT (1) AS `a` FROM `django_session` WHERE `django_session`.`session_key` = 'x' LIMIT 1
            SELECTS              | SELECT COUNT(*) AS `__count` FROM `polls_question`
            SELECTS              | SELECT CAST(DATE_FORMAT(CONVERT_TZ(`t`.`d`, 'UTC', 'Europe/Berlin'), '%Y-%m-01') AS DATE) AS `m` FROM `t`
                                 | SELECT `t`.`id` FROM `t` WHERE `t`.`id` = 5 FOR UPDATE SKIP LOCKED
            INSERTS              | INSERT INTO `django_session` (`session_key`, `session_data`) VALUES ('a', 'b') RETURNING \
            `django_session`.`session_key`
                                 | SAVEPOINT `s140_x1`
                                 | SELECT engine FROM information_schema.tables WHERE table_name = 'x'
            SHOWS                | SHOW FULL TABLES
            IMPLICIT_COMMIT      | CREATE TABLE `django_migrations` (`id` bigint AUTO_INCREMENT NOT NULL PRIMARY KEY, `app` varchar(255) \
            NOT NULL)
            IMPLICIT_COMMIT      | CREATE INDEX `django_session_expire_date_a5c62663` ON `django_session` (`expire_date`)""");
    }

    @Test
    void hibernate() {
        assertScanned("""
            SELECTS              | select e1_0.id,e1_0.name from employee e1_0 where e1_0.id=?
            SELECTS              | select count(distinct o1_0.id) from orders o1_0 left join item i1_0 on o1_0.id=i1_0.order_id where \
            i1_0.qty>?
                                 | select next_val as id_val from hibernate_sequence for update
                                 | update hibernate_sequence set next_val= ? where next_val=?
            INSERTS              | insert into employee (name,version) values (?,?)
                                 | update employee set name=?,version=? where id=? and version=?
            SEQUENCE             | select nextval(employee_seq)
            SEQUENCE             | select next value for employee_seq
            IMPLICIT_COMMIT      | create sequence employee_seq start with 1 increment by 50 nocache
            IMPLICIT_COMMIT      | alter table if exists orders add constraint FK1 foreign key (customer_id) references customer (id)
            TEMPORARY_TABLE      | create temporary table if not exists HTE_employee(rn_ integer not null, id bigint, primary key (rn_))
            INSERTS              | insert into HTE_employee(name,rn_) select e.name,row_number() over() from employee e
            SETS_SESSION IMPLICIT_COMMIT | SET autocommit=1""");
    }

    @Test
    void laravel() {
        assertScanned("""
            SETS_SESSION         | set names 'utf8mb4' collate 'utf8mb4_unicode_ci'
            SETS_SESSION         | set session sql_mode='ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES'
            USE                  | use `laravel`;
            SELECTS              | select * from `users` where `email` = ? and `users`.`deleted_at` is null limit 1
                                 | select * from `jobs` where `queue` = ? and ((`reserved_at` is null and `available_at` <= ?) or \
            (`reserved_at` <= ?)) \
            order by `id` asc limit 1 FOR UPDATE SKIP LOCKED
            INSERTS              | insert into `cache` (`expiration`, `key`, `value`) values (?, ?, ?) on duplicate key update `value` = \
            values(`value`)
            INSERTS              | insert into `sessions` (`payload`, `user_agent`) values ('YTo0OntzOjY6', 'Mozilla/5.0 (X11; Linux; \
            rv:1) Gecko')
            SELECTS              | select exists(select * from `posts` where `id` = 1) as `exists`
            SELECTS              | select * from `a` where json_unquote(json_extract(`data`, '$."x"')) = 'y'
                                 | select table_name from information_schema.tables where table_schema = schema()
            SELECTS TIMES        | select * from `posts` order by RAND() limit 5
            IMPLICIT_COMMIT      | alter table `users` add `x` varchar(255) null after `y`""");
    }

    @Test
    void dumps() {
        assertScanned("""
            SETS_USER_VARIABLE   | /*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;
            SETS_USER_VARIABLE SETS_SESSION | /*!40014 SET @OLD_UNIQUE_CHECKS=@@UNIQUE_CHECKS, UNIQUE_CHECKS=0 */;
            SETS_SESSION         | /*!40101 SET SQL_MODE=@OLD_SQL_MODE */;
            SETS_SESSION         | /*!40103 SET TIME_ZONE='+00:00' */;
            SETS_USER_VARIABLE SETS_SESSION CALLS | /*M!100616 SET @OLD_NOTE_VERBOSITY=@@NOTE_VERBOSITY, NOTE_VERBOSITY=0 */;
                                 | /*M!999999\\- enable the sandbox mode */
            BEGIN                | START TRANSACTION /*!40100 WITH CONSISTENT SNAPSHOT */
            IMPLICIT_COMMIT      | FLUSH /*!40101 LOCAL */ TABLES
            TABLE_LOCK IMPLICIT_COMMIT | FLUSH TABLES WITH READ LOCK
            TABLE_LOCK IMPLICIT_COMMIT | LOCK TABLES `t` READ /*!32311 LOCAL */
            TABLE_UNLOCK IMPLICIT_COMMIT | UNLOCK TABLES
            SELECTS              | SELECT /*!40001 SQL_NO_CACHE */ `id`, `a` FROM `t`
            IMPLICIT_COMMIT      | /*!40000 ALTER TABLE `t` DISABLE KEYS */;
            IMPLICIT_COMMIT      | CREATE DATABASE /*!32312 IF NOT EXISTS*/ `d` /*!40100 DEFAULT CHARACTER SET utf8mb4 */;
            IMPLICIT_COMMIT      | DROP TABLE IF EXISTS `t`;
            IMPLICIT_COMMIT      | /*!50001 CREATE ALGORITHM=UNDEFINED */ /*!50013 DEFINER=`root`@`localhost` SQL SECURITY DEFINER */ \
            /*!50001 VIEW `v` AS select 1 AS `a` */;
            IMPLICIT_COMMIT MULTIPLE CALLS | /*!50003 CREATE*/ /*!50017 DEFINER=`root`@`localhost`*/ /*!50003 TRIGGER x BEFORE INSERT ON t \
            FOR EACH ROW BEGIN SET NEW.a = 1; END */
            SHOWS                | SHOW CREATE TABLE `t`
            SHOWS                | SHOW TRIGGERS LIKE 't'
            INSERTS              | INSERT INTO `t` VALUES (1,'a'),(2,'b;\\n-- c'),(3,NULL),(4,_binary 'x\\0y\\'')""");
    }
}
