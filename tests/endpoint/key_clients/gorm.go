// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

// Inserts rows with GORM, as test_keys_of_libraries.py describes.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	protocol "github.com/go-sql-driver/mysql"
	"gorm.io/driver/mysql"
	"gorm.io/gorm"
	"gorm.io/gorm/logger"
)

type Item struct {
	ID    int
	Tag   string
	Place int
}

var sessions = map[string]*gorm.DB{}

func insert(port string, items []Item, inTransaction bool) error {
	if sessions[port] == nil {
		database, err := gorm.Open(mysql.Open("shop:shop@tcp(127.0.0.1:"+port+")/shop"), &gorm.Config{Logger: logger.Discard})
		if err != nil {
			return err
		}
		sessions[port] = database
	}
	return sessions[port].Session(&gorm.Session{SkipDefaultTransaction: !inTransaction}).Create(&items).Error
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		count, err := strconv.Atoi(words[2])
		if err != nil {
			panic(err)
		}
		items := make([]Item, count)
		for place := range items {
			items[place] = Item{Tag: words[1], Place: place}
		}
		if err := insert(words[0], items, words[3] == "transaction"); err != nil {
			cause := &protocol.MySQLError{}
			errors.As(err, &cause)
			fmt.Printf("error %d %q\n", cause.Number, err)
			continue
		}
		answer := "keys"
		for _, item := range items {
			answer += " " + strconv.Itoa(item.ID)
		}
		fmt.Println(answer)
	}
}
