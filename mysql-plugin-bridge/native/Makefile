# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: GPL-2.0-or-later
#
# make: build/libcarillon.so and build/libcarillon_mysql.so.  make test: unit tests under ASan and UBSan, the threads under TSan.
# make asan, make tsan: the library so built.  make CC=aarch64-linux-gnu-gcc OUT=build/arm64: both libraries for another processor.
# make GLIBC_ROOT=DIR: both libraries for the older glibc that is unpacked in that directory.
CC ?= gcc
OUT := build
FOLDERS := base sql write_set keys digest mariadb guard session order client reader wsrep
SOURCES := $(wildcard $(FOLDERS:%=%/*.c))
PLUGIN_SOURCES := $(wildcard mysql/*.c mysql/*/*.c)
MYSQL_SOURCES := $(PLUGIN_SOURCES) $(filter-out wsrep/loader.c,$(SOURCES))
DOUBLES := $(wildcard test/fake_*.c test/mock_*.c)
DRIVER := test/driver.c test/check.h $(wildcard test/toy_*.[ch])
TESTS := $(basename $(notdir $(wildcard test/test_*.c)))
MYSQL_TESTS := $(patsubst test/%.c,build/asan/%,$(wildcard test/mysql/test_*.c test/mysql/fuzz_*.c)) build/tsan/mysql/test_threads
MYSQL_TESTED := $(filter-out mysql/plugin.c mysql/node/shown.c mysql/admission/admission.c,$(MYSQL_SOURCES)) \
	test/mysql/fake_server.c test/mysql/samples.c test/fake_sidecar.c test/fake_answers.c
WARN := -Wall -Wextra -Werror -Wshadow -Wstrict-prototypes -Wno-clobbered
# char is signed on amd64 and unsigned on arm64. Nodes of both kinds are in one group, and must read statements and names alike.
CFLAGS_ALL := -std=c11 -D_GNU_SOURCE -fsigned-char -fPIC -fvisibility=hidden -pthread -I. $(WARN) $(CFLAGS)
LDFLAGS_ALL := -shared -pthread -Wl,-z,nodelete -Wl,-z,now -Wl,-z,relro -Wl,-z,noexecstack -Wl,--no-undefined $(LDFLAGS)
ifdef GLIBC_ROOT
# Only xxHash's header comes from this machine.
CFLAGS_ALL += --sysroot=$(GLIBC_ROOT) -idirafter /usr/include
LDFLAGS_ALL += --sysroot=$(GLIBC_ROOT) -B$(GLIBC_ROOT)/usr/lib64
endif
# A sanitizer's report needs only line numbers. xxHash forces much inlining, which takes seconds to instrument.
SANITIZED := -O1 -g1 -fno-omit-frame-pointer -DXXH_NO_INLINE_HINTS=1
ASAN := $(SANITIZED) -fsanitize=address,undefined -fno-sanitize-recover=undefined
TSAN := $(SANITIZED) -fsanitize=thread

.PHONY: all asan tsan asan-tests tests test circles clean
.SECONDARY:
all: $(OUT)/libcarillon.so $(OUT)/libcarillon_mysql.so
asan: build/asan/libcarillon.so
tsan: build/tsan/libcarillon.so

$(OUT)/libcarillon.so: $(SOURCES:%.c=$(OUT)/release/%.o)
	$(CC) $(LDFLAGS_ALL) -o $@ $^ -ldl
$(OUT)/release/%.o: %.c Makefile
	@mkdir -p $(@D)
	$(CC) $(CFLAGS_ALL) -O2 -g -MMD -MP -c -o $@ $<

$(OUT)/libcarillon_mysql.so: $(MYSQL_SOURCES:%.c=$(OUT)/release/%.o)
	$(CC) $(LDFLAGS_ALL) -o $@ $^ -ldl

build/asan/libcarillon.so: $(SOURCES:%.c=build/asan/%.o)
	$(CC) -shared -pthread $(ASAN) -Wl,-z,nodelete -o $@ $^
build/asan/%.o: %.c Makefile
	@mkdir -p $(@D)
	$(CC) $(CFLAGS_ALL) $(ASAN) -MMD -MP -c -o $@ $<
build/tsan/libcarillon.so: $(SOURCES:%.c=build/tsan/%.o)
	$(CC) -shared -pthread $(TSAN) -Wl,-z,nodelete -o $@ $^
build/tsan/%.o: %.c Makefile
	@mkdir -p $(@D)
	$(CC) $(CFLAGS_ALL) $(TSAN) -MMD -MP -c -o $@ $<

# Tests are linked with the sources themselves, so that they reach what the library hides, and can export what a server does.
$(TESTS:%=build/asan/%): build/asan/%: build/asan/test/%.o $(DOUBLES:%.c=build/asan/%.o) $(SOURCES:%.c=build/asan/%.o)
	$(CC) $(CFLAGS_ALL) $(ASAN) -rdynamic -o $@ $^
$(TESTS:%=build/tsan/%): build/tsan/%: build/tsan/test/%.o $(DOUBLES:%.c=build/tsan/%.o) $(SOURCES:%.c=build/tsan/%.o)
	$(CC) $(CFLAGS_ALL) $(TSAN) -rdynamic -o $@ $^

# Garbage for the decoders: build/asan/fuzz_frames [FRAMES [SEED]].
build/asan/fuzz_frames: test/check.h $(wildcard test/fuzz*.[ch]) $(SOURCES:%.c=build/asan/%.o)
	$(CC) $(CFLAGS_ALL) $(ASAN) -o $@ $(filter %.c %.o,$^)

# The plugin for MySQL with a fake server. Garbage for its readers: build/asan/mysql/fuzz_readers [CASES [SEED]].
$(filter build/asan/%,$(MYSQL_TESTS)): build/asan/%: build/asan/test/%.o $(MYSQL_TESTED:%.c=build/asan/%.o)
	$(CC) $(CFLAGS_ALL) $(ASAN) -o $@ $^
$(filter build/tsan/%,$(MYSQL_TESTS)): build/tsan/%: build/tsan/test/%.o $(MYSQL_TESTED:%.c=build/tsan/%.o)
	$(CC) $(CFLAGS_ALL) $(TSAN) -o $@ $^

# 32 clients on several providers of one process, each with a real sidecar: test/with-sidecars.
build/release/driver: $(DRIVER) $(SOURCES:%.c=build/release/%.o)
	$(CC) $(CFLAGS_ALL) -O2 -g -o $@ $(filter %.c %.o,$^)
build/asan/driver: $(DRIVER) $(SOURCES:%.c=build/asan/%.o)
	$(CC) $(CFLAGS_ALL) $(ASAN) -o $@ $(filter %.c %.o,$^)
build/tsan/driver: $(DRIVER) $(SOURCES:%.c=build/tsan/%.o)
	$(CC) $(CFLAGS_ALL) $(TSAN) -o $@ $(filter %.c %.o,$^)

# What a commit costs: test/with-sidecars 2 0 build/release/cost 5 32.
build/release/cost: test/cost.c test/bare_server.c test/bare_server.h $(SOURCES:%.c=build/release/%.o)
	$(CC) $(CFLAGS_ALL) -O2 -g -o $@ $(filter %.c %.o,$^)

# What is left of connections: test/with-sidecars 1 0 build/asan/connects 10000.
build/asan/connects: test/connects.c test/bare_server.c test/bare_server.h $(SOURCES:%.c=build/asan/%.o)
	$(CC) $(CFLAGS_ALL) $(ASAN) -o $@ $(filter %.c %.o,$^)

# Whatever a tool reads from a provider: build/release/same_as_galera LIBRARY GALERA DIRECTORY.
build/release/same_as_galera: test/same_as_galera.c base/wsrep_abi.h
	@mkdir -p $(@D)
	$(CC) $(CFLAGS_ALL) -O2 -g -o $@ $< -ldl

asan-tests: $(TESTS:%=build/asan/%) build/asan/fuzz_frames $(filter build/asan/%,$(MYSQL_TESTS))
tests: asan-tests $(TESTS:%=build/tsan/%) build/asan/driver build/tsan/driver build/release/same_as_galera $(MYSQL_TESTS)
test: tests
	@for t in $(TESTS:%=build/asan/%) $(TESTS:%=build/tsan/%) build/asan/fuzz_frames $(MYSQL_TESTS); do echo "$$t"; ./$$t || exit 1; done

# Fails, and names the files, if some of the provider's files call each other in a circle.
circles: $(patsubst %.c,build/release/%.o,$(SOURCES) $(PLUGIN_SOURCES))
	@nm --print-file-name --extern-only $^ | awk '{ sub(/:.*/, "", $$1) } $$2 == "U" { uses[$$1 " " $$3] } $$2 != "U" { home[$$3] = $$1 } \
		END { for (use in uses) { split(use, of, " "); if (of[2] in home) print of[1], home[of[2]] } }' | tsort >/dev/null

clean:
	rm -rf build

-include $(wildcard $(OUT)/*/*/*.d $(OUT)/*/*/*/*.d)
