-- Copyright 2026 The Carillon authors
-- SPDX-License-Identifier: Apache-2.0
-- Each kind of statement once, for bench/mysql: afterwards the dumps of all nodes must be the same.
drop database if exists s;
create database s;
create database if not exists s;
create database ü character set latin1;
alter database ü collate latin1_german1_ci;
use s;
set time_zone = '+03:00', lc_time_names = 'de_DE';

create table types (
    id int auto_increment primary key, a tinyint, b smallint, c mediumint, d bigint unsigned, e float, f double, g decimal(31, 12),
    h bit(11), i date, j time(3), k datetime(6), l timestamp(2) null, m year, n char(3), o char(200), p varchar(300), q binary(4),
    r varbinary(9), s tinyblob, t mediumtext, u json, v enum('x', 'y'), w set('x', 'y'), x point, y int as (a + 1), z int as (b + 1) stored,
    hidden int invisible default 4, last int unique, unique (y), key ((a * 2)));
insert into types (a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v, w, x, last)
values (1, 2, 3, 4, 5.5, 6.5, -7.25, 1025, '2020-01-02', '-03:04:05.678', now(6), now(2), 2001, 'ä', 'o', repeat('ü', 300), 'q', 'r', 's',
        't', '{"a": [1]}', 'y', 'x,y', point(1, 2), 1);
insert into types (last) values (2), (3), (null), (null);
update types set a = id, p = uuid();
replace into types (last) values (2);
insert into types (last) values (3) on duplicate key update b = 9;
delete from types where last is null limit 1;

create table no_key (a int, b text);
insert into no_key values (1, 'x'), (1, 'x'), (2, null);
update no_key set b = 'y' limit 1;
create table numbered like no_key;
alter table numbered add id int auto_increment primary key;
insert into numbered (a, b) select a, b from no_key;
rename table no_key to unnumbered, numbered to no_key;
alter table no_key add made timestamp(6) default current_timestamp(6);
create table copy as select id, rand() as r from types;
create table twin like types;
create table if not exists twin (id int);
drop table if exists absent;
drop table if exists absent, twin;
create index by_r on copy (r);
drop index by_r on copy;
alter table copy add primary key (id);
alter table copy disable keys;
rename table copy to swap, no_key to copy, swap to ü.`größe`;
analyze table copy;
analyze table copy update histogram on a;
optimize table copy;
flush tables;
flush privileges;
create table emptied (id int primary key);
insert into emptied values (1);
truncate emptied;

create table parted (id int primary key) partition by range (id) (partition a values less than (10), partition b values less than (20));
insert into parted values (1), (11);
alter table parted add partition (partition c values less than (30));
alter table parted truncate partition a;
alter table parted exchange partition b with table emptied;
alter table parted reorganize partition b, c into (partition d values less than (40));
alter table parted drop partition a;
create table words (id int primary key, body text, fulltext (body));
insert into words values (1, 'bells ring');
create table checked (id int primary key, n int check (n > 0));
alter table checked alter check checked_chk_1 not enforced;

create table parent (id varchar(9) primary key);
create table child (id int primary key, parent varchar(9), foreign key (parent) references parent (id) on delete cascade on update cascade);
insert into parent values ('a'), ('b');
insert into child values (1, 'a'), (2, 'B'), (3, null);
update parent set id = 'c' where id = 'a';
delete from parent where id = 'b';
set foreign_key_checks = 0;
insert into child values (4, 'none');
create table early (id int primary key, foreign key (id) references late (id));
create table late (id int primary key);
set foreign_key_checks = 1;
/*!80400 set restrict_fk_on_non_standard_key = 0 */;
create table loose (id int primary key, v int, key (v), w int, foreign key (w) references loose (v));

create view v as select id, monthname(made) as month from copy;
alter view v as select id from copy;
create trigger doubled after insert on late for each row insert into early values (new.id);
insert into late values (5);
delimiter //
create procedure filled(n int) begin start transaction; insert into late values (n); commit; create table made_by_call (id int); end//
delimiter ;
call filled(6);
alter procedure filled comment 'fills';
set global log_bin_trust_function_creators = 1;
create function drawn() returns double return rand();
set global log_bin_trust_function_creators = 0;
create event hourly on schedule every 1 hour starts '2037-01-01' do delete from late where id = 0;
create event `enable` on schedule at '2037-01-01' disable comment 'do' do select 1;
alter event `enable` enable;
prepare made from 'create table prepared (id int primary key)';
execute made;

begin;
insert into prepared values (1);
savepoint here;
create temporary table scratch (id int);
insert into prepared values (2);
insert into scratch values (1);
rollback to here;
insert into prepared values (3);
commit;
begin;
insert into prepared values (4);
drop temporary table scratch;
rollback;
lock tables prepared write;
insert into prepared values (5);
alter table prepared add v int;
unlock tables;

set sql_mode = 'ANSI_QUOTES,PIPES_AS_CONCAT';
create table "quoted""name" (id int primary key, v varchar(9) default ('a' || 'b'));
insert into "quoted""name" (id) values (1);
set sql_mode = default, names latin1, explicit_defaults_for_timestamp = 0;
create table stamped (id int primary key, at timestamp, v char(2) default 'ä');
set names utf8mb4, explicit_defaults_for_timestamp = 1;
/*!80030 set sql_generate_invisible_primary_key = 1 */;
create table keyed_by_server (v int);
insert into keyed_by_server values (1);
update keyed_by_server set v = 2;

create role readers;
create user reader identified by 'secret', other identified by random password;
create user if not exists reader;
grant select on s.* to readers;
grant readers to reader;
set default role readers to reader;
set password for reader = 'another';
rename user other to writer;
grant insert, update (v) on s.prepared to writer;
revoke insert on s.prepared from writer;
alter user writer account lock;
