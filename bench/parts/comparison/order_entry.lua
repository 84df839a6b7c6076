-- Copyright 2026 The Carillon authors
-- SPDX-License-Identifier: Apache-2.0
--
-- Order entry for sysbench, on the tables of order_entry.sql. It has the five transactions of TPC-C in their proportions, but less data and
-- no waiting times, so its figures cannot be compared with those of TPC-C. Each client may use any warehouse.

-- The rig passes these options to every workload.
sysbench.cmdline.options = {tables = {'ignored', 0}, table_size = {'ignored', 0}, auto_inc = {'ignored', false}}

local WAREHOUSES, DISTRICTS, CUSTOMERS, NAMES, ITEMS = 8, 10, 300, 100, 10000
local draw = sysbench.rand.uniform
local connection

local function run(...)
    connection:query(string.format(...))
end

local function row(...)
    return connection:query_row(string.format(...))
end

local function find_customer(district)
    if draw(1, 100) > 60 then
        return draw(1, CUSTOMERS)
    end
    return row("SELECT id FROM customer WHERE district = %d AND name = 'name %d' ORDER BY id LIMIT 1, 1", district, draw(0, NAMES - 1))
end

local function enter_order(warehouse, district)
    local customer, items = draw(1, CUSTOMERS), {}
    for line = 1, draw(5, 15) do
        items[line] = draw(1, ITEMS)
    end
    table.sort(items) -- against deadlocks
    row('SELECT c.discount, w.tax FROM customer c, warehouse w WHERE w.id = %d AND c.district = %d AND c.id = %d',
        warehouse, district, customer)
    local order = row('SELECT next_order, tax FROM district WHERE id = %d FOR UPDATE', district)
    run('UPDATE district SET next_order = next_order + 1 WHERE id = %d', district)
    run('INSERT INTO orders VALUES (%d, %d, %d, NOW(), NULL)', district, order, customer)
    run('INSERT INTO open_order VALUES (%d, %d)', district, order)
    for line, item in ipairs(items) do
        local supplier, quantity = draw(1, 100) == 1 and draw(0, WAREHOUSES - 1) or warehouse, draw(1, 10)
        local price = row('SELECT price, name FROM item WHERE id = %d', item)
        local left = row('SELECT quantity, shelves FROM stock WHERE warehouse = %d AND item = %d FOR UPDATE', supplier, item) - quantity
        run('UPDATE stock SET quantity = %d, sold = sold + %d WHERE warehouse = %d AND item = %d',
            left < 10 and left + 91 or left, quantity, supplier, item)
        run('INSERT INTO order_line VALUES (%d, %d, %d, %d, %d, %d, %.2f, NULL)',
            district, order, line, supplier, item, quantity, price * quantity)
    end
end

local function pay(warehouse, district)
    local amount = draw(1, 5000)
    local home = draw(1, 100) <= 15 and draw(0, WAREHOUSES * DISTRICTS - 1) or district
    run('UPDATE warehouse SET takings = takings + %d WHERE id = %d', amount, warehouse)
    run('UPDATE district SET takings = takings + %d WHERE id = %d', amount, district)
    row('SELECT w.address, d.address FROM warehouse w JOIN district d ON d.warehouse = w.id WHERE d.id = %d', district)
    local customer = find_customer(home)
    row('SELECT balance, notes FROM customer WHERE district = %d AND id = %d FOR UPDATE', home, customer)
    run('UPDATE customer SET balance = balance - %d WHERE district = %d AND id = %d', amount, home, customer)
    run('INSERT INTO payment (district, customer, amount, paid) VALUES (%d, %d, %d, NOW())', home, customer, amount)
end

local function show_order(_, district)
    local order = row('SELECT IFNULL(MAX(id), 0) FROM orders WHERE district = %d AND customer = %d', district, find_customer(district))
    run('SELECT item, quantity, amount, delivered FROM order_line WHERE district = %d AND order_id = %d', district, order)
end

local function deliver(warehouse)
    for district = warehouse * DISTRICTS, (warehouse + 1) * DISTRICTS - 1 do
        local order = row('SELECT id FROM open_order WHERE district = %d ORDER BY id LIMIT 1 FOR UPDATE', district)
        if order then
            run('DELETE FROM open_order WHERE district = %d AND id = %d', district, order)
            local customer = row('SELECT customer FROM orders WHERE district = %d AND id = %d', district, order)
            run('UPDATE orders SET carrier = %d WHERE district = %d AND id = %d', draw(1, 10), district, order)
            run('UPDATE order_line SET delivered = NOW() WHERE district = %d AND order_id = %d', district, order)
            local total = row('SELECT SUM(amount) FROM order_line WHERE district = %d AND order_id = %d', district, order)
            run('UPDATE customer SET balance = balance + %s WHERE district = %d AND id = %d', total, district, customer)
        end
    end
end

local function count_low_stock(warehouse, district)
    local next_order = row('SELECT next_order FROM district WHERE id = %d', district)
    row('SELECT COUNT(DISTINCT s.item) FROM order_line l STRAIGHT_JOIN stock s ON s.warehouse = %d AND s.item = l.item ' ..
        'WHERE l.district = %d AND l.order_id >= %d AND s.quantity < %d', warehouse, district, next_order - 20, draw(10, 20))
end

local PERCENTS = {{45, enter_order}, {43, pay}, {4, show_order}, {4, deliver}, {4, count_low_stock}}
local chosen

local function choose()
    local left = draw(1, 100)
    for _, share in ipairs(PERCENTS) do
        left = left - share[1]
        if left <= 0 then
            return share[2]
        end
    end
end

function thread_init()
    connection = sysbench.sql.driver():connect()
    run('SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED')
end

function sysbench.hooks.before_restart_event()
    run('ROLLBACK')
end

-- After a conflict the same kind of transaction runs again, or conflicts would shift the proportions towards the reads.
function event()
    chosen = chosen or choose()
    local warehouse = draw(0, WAREHOUSES - 1)
    run('BEGIN')
    chosen(warehouse, warehouse * DISTRICTS + draw(0, DISTRICTS - 1))
    run('COMMIT')
    chosen = nil
end
