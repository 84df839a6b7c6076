-- Copyright 2026 The Carillon authors
-- SPDX-License-Identifier: Apache-2.0
--
-- The tables of order_entry.lua: 8 warehouses with 10 districts of 300 customers each, and 10,000 items.
CREATE TABLE warehouse (id INT PRIMARY KEY, tax DECIMAL(4, 4) NOT NULL, takings DECIMAL(14, 2) NOT NULL, address VARCHAR(80));
CREATE TABLE district (id INT PRIMARY KEY, warehouse INT NOT NULL, tax DECIMAL(4, 4) NOT NULL, takings DECIMAL(14, 2) NOT NULL,
    next_order INT NOT NULL, address VARCHAR(80), FOREIGN KEY (warehouse) REFERENCES warehouse (id));
CREATE TABLE customer (district INT, id INT, name VARCHAR(16) NOT NULL, discount DECIMAL(4, 4) NOT NULL, balance DECIMAL(14, 2) NOT NULL,
    notes VARCHAR(500), PRIMARY KEY (district, id), KEY (district, name), FOREIGN KEY (district) REFERENCES district (id));
CREATE TABLE item (id INT PRIMARY KEY, price DECIMAL(5, 2) NOT NULL, name VARCHAR(64));
CREATE TABLE stock (warehouse INT, item INT, quantity INT NOT NULL, sold INT NOT NULL, shelves CHAR(240), PRIMARY KEY (warehouse, item),
    FOREIGN KEY (warehouse) REFERENCES warehouse (id), FOREIGN KEY (item) REFERENCES item (id));
CREATE TABLE orders (district INT, id INT, customer INT NOT NULL, entered DATETIME NOT NULL, carrier INT, PRIMARY KEY (district, id),
    KEY (district, customer, id), FOREIGN KEY (district, customer) REFERENCES customer (district, id));
CREATE TABLE open_order (district INT, id INT, PRIMARY KEY (district, id), FOREIGN KEY (district, id) REFERENCES orders (district, id));
CREATE TABLE order_line (district INT, order_id INT, line INT, warehouse INT NOT NULL, item INT NOT NULL, quantity INT NOT NULL,
    amount DECIMAL(7, 2) NOT NULL, delivered DATETIME, PRIMARY KEY (district, order_id, line),
    FOREIGN KEY (district, order_id) REFERENCES orders (district, id), FOREIGN KEY (warehouse, item) REFERENCES stock (warehouse, item));
CREATE TABLE payment (id BIGINT PRIMARY KEY AUTO_INCREMENT, district INT NOT NULL, customer INT NOT NULL, amount DECIMAL(7, 2) NOT NULL,
    paid DATETIME NOT NULL, FOREIGN KEY (district, customer) REFERENCES customer (district, id));
INSERT INTO warehouse SELECT seq, 0.07, 0, SHA2(seq, 256) FROM seq_0_to_7;
INSERT INTO district SELECT seq, seq DIV 10, 0.02, 0, 1, SHA2(seq, 256) FROM seq_0_to_79;
INSERT INTO customer SELECT d.id, seq, CONCAT('name ', seq % 100), 0.05, 0, REPEAT(MD5(seq), 12) FROM district d, seq_1_to_300;
INSERT INTO item SELECT seq, 1 + seq % 100, SHA1(seq) FROM seq_1_to_10000;
INSERT INTO stock SELECT w.id, i.id, 10 + i.id % 91, 0, REPEAT(SHA1(i.id), 6) FROM warehouse w STRAIGHT_JOIN item i;
