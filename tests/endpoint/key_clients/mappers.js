// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

// mappers.js sequelize|typeorm|drizzle: inserts rows with that library, as test_keys_of_libraries.py describes.
/* eslint-env node */
'use strict';

const login = port => ({host: '127.0.0.1', port, database: 'shop', user: 'shop', username: 'shop', password: 'shop'});

// Each opens a session, and returns a function that inserts rows and tells their keys.
const libraries = {
    async sequelize(port) {
        const {Sequelize, DataTypes} = require('sequelize');
        const database = new Sequelize({...login(port), dialect: 'mysql', logging: false, pool: {max: 1, idle: 3600000}});
        const items = database.define('items', {tag: DataTypes.STRING, place: DataTypes.INTEGER}, {timestamps: false});
        return async (rows, inTransaction) => {
            const insert = transaction => items.bulkCreate(rows, {transaction});
            return (await (inTransaction ? database.transaction(insert) : insert())).map(item => item.id);
        };
    },

    async typeorm(port) {
        const {DataSource, EntitySchema} = require('typeorm');
        const items = new EntitySchema({
            name: 'items', columns: {id: {type: Number, primary: true, generated: true}, tag: {type: String}, place: {type: Number}}});
        const database = await new DataSource({...login(port), type: 'mysql', entities: [items], poolSize: 1}).initialize();
        return async (rows, inTransaction) => {
            const insert = manager => manager.insert(items, rows);
            return (await (inTransaction ? database.transaction(insert) : insert(database.manager))).identifiers.map(item => item.id);
        };
    },

    async drizzle(port) {
        const {mysqlTable, int, varchar} = require('drizzle-orm/mysql-core');
        const {host, database: name, user, password} = login(port);
        const pool = require('mysql2/promise').createPool({host, port, database: name, user, password, connectionLimit: 1});
        const database = require('drizzle-orm/mysql2').drizzle(pool);
        const items = mysqlTable('items', {id: int().autoincrement().primaryKey(), tag: varchar({length: 40}), place: int()});
        return async (rows, inTransaction) => {
            const insert = session => session.insert(items).values(rows).$returningId();
            return (await (inTransaction ? database.transaction(insert) : insert(database))).map(item => item.id);
        };
    },
};

async function main() {
    const sessions = new Map();
    for await (const line of require('readline').createInterface({input: process.stdin})) {
        const [port, tag, count, mode] = line.split(' ');
        try {
            if (!sessions.has(port)) {
                sessions.set(port, await libraries[process.argv[2]](Number(port)));
            }
            const rows = Array.from({length: Number(count)}, (_, place) => ({tag, place}));
            console.log('keys', ...await sessions.get(port)(rows, mode === 'transaction'));
        } catch (error) {
            const cause = error.parent || error.driverError || error.cause || error;
            console.log('error', cause.errno || 0, JSON.stringify(cause.message));
        }
    }
    process.exit(0);
}

main();
