package crash

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func TestOnlyKnownLinesAreKept(t *testing.T) {
	for _, c := range [][2]string{
		{"SIGABRT: abort", "SIGABRT: abort"},
		{"panic: memory: cannot map 16 MiB: cannot allocate memory", "panic: memory: cannot map ? MiB: cannot allocate memory"},
		{"panic: bad cell abcdefa", "panic: bad cell ?"},
		{"panic: bad cell Z\xe7\xc4^", "panic: bad cell ?"},
		{`panic: bad name "secret"`, "panic: bad name ?"},
		{"[signal SIGBUS: bus error code=0x2 addr=0x5ec4e75a]", "[signal SIGBUS: bus error code=? addr=?]"},
		{"goroutine 7 gp=0xc000 m=nil [chan receive]:", "goroutine ? gp=? m=nil [chan receive]:"},
		{"a/poseidon2.(*T[...]).f.func1({0x5ec4e75a?, 0x1}, ...)", "a/poseidon2.(*T[...]).f.func1(...)"},
		{"created by a.(*T).f in goroutine 1", "created by a.(*T).f"},
		{"\ta/b_amd64.s:12 +0x1d fp=0xc0 sp=0xc0 pc=0x4", "\ta/b_amd64.s:12"},
		{"\tcell 1589962586 at a.go:3", "\ta.go:3"},
		{"panic: " + strings.Repeat("x", 2*maxLineBytes), "panic: " + strings.Repeat("x", maxLineBytes-len("panic: "))},
		{"\ta.go:1589962586"},
		{"rax    0x5ec4e75a"},
		{"r0      0x5ec4e75a"},
		{"fault   0x5ec4e75a"},
		{" *(object+8) = 0x5ec4e75a <=="},
		{"c000012340: 5ec4e75a5ec4e75a 2974657263657328  Z..^Z..^(secret)"},
		{"0x5ec4e75a, 0x1)"},
		{"a line of a later Go release"},
	} {
		if _, got, _ := strings.Cut(Redact("cause\n"+c[0]), "\n"); got != c[1] {
			t.Errorf("%q became %q, want %q", c[0], got, c[1])
		}
	}
}

func TestMessagesDoNotDependOnNumbers(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	const format = "cell %d %[1]x %[1]X %#[1]x %[1]b [%[1]o] x%[1]d\n%[1]d\n\t%[1]x"
	for range 10000 {
		cell := random.Uint32()
		if got := Redact(fmt.Errorf(format, cell)); got != "cell ? ? ? ? ? [?] ?" {
			t.Fatalf("the message with %d became %q", cell, got)
		}
	}
}
