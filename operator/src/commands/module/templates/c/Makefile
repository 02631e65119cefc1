GATEWRIGHT ?= gatewright

libmy-module.so: $(wildcard *.c *.h)
	$(CC) -std=c23 -O2 -Wall -shared -fPIC $(CFLAGS) -o $@ $(filter %.c,$^)

.PHONY: test
test: libmy-module.so
	$(GATEWRIGHT) module test $<
