package main

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/platform/testenv"
)

// instructions are sequences that compute r from a = 0x80000001, b = 0xffffffff and c = 0x12345678. The expected
// values follow from the definitions in the PTX ISA.
var instructions = map[string]uint32{
	"add.s32 r, a, -2;":   0x7fffffff,
	"sub.s32 r, a, b;":    0x80000002,
	"mul.lo.s32 r, a, 6;": 6,
	"mul.hi.u32 r, a, b;": 0x80000000,
	"mul.hi.s32 r, a, 4;": 0xfffffffe,
	"div.u32 r, b, 16;":   0x0fffffff,
	"rem.u32 r, c, 256;":  0x78,
	"min.u32 r, a, c;":    0x12345678,
	"min.s32 r, a, c;":    0x80000001,
	"abs.s32 r, a;":       0x7fffffff,
	"shl.b32 r, a, 32;":   0,
	"shr.u32 r, a, 33;":   0,
	"shr.s32 r, a, 40;":   0xffffffff,
	"shr.s32 r, a, 4;":    0xf8000000,
	"brev.b32 r, c;":      0x1e6a2c48,
	"clz.b32 r, c;":       3,
	"popc.b32 r, c;":      13,
	"cvt.s32.s8 r, b;":    0xffffffff,
	"cvt.u32.u16 r, c;":   0x5678,

	"bfe.u32 r, c, 8, 12;":         0x456,
	"bfi.b32 r, b, c, 4, 8;":       0x12345ff8,
	"prmt.b32 r, c, a, 0xf403;":    0xff017812,
	"lop3.b32 r, a, b, c, 0x6a;":   0x92345679,
	"shf.l.wrap.b32 r, a, c, 36;":  0x23456788,
	"shf.r.wrap.b32 r, a, c, 4;":   0x88000000,
	"shf.r.wrap.b32 r, a, c, 32;":  0x80000001,
	"shf.r.clamp.b32 r, a, c, 40;": 0x12345678,

	"mul.wide.u32 w, a, b; mov.b64 {_, r}, w;":                       0x80000000,
	"mad.wide.s32 w, b, 2, 1; mov.b64 {_, r}, w;":                    0xffffffff,
	"mov.b64 w, {a, c}; mul.hi.u64 w, w, 256; cvt.u32.u64 r, w;":     0x12,
	"add.cc.u32 r, a, b; addc.u32 r, c, 0;":                          0x12345679,
	"add.cc.u32 r, a, c; addc.u32 r, c, 0;":                          0x12345678,
	"add.cc.u32 r, a, a; addc.cc.u32 r, b, 0; addc.u32 r, 0, 0;":     1,
	"add.cc.u32 r, a, a; add.u32 r, 0, 0; addc.u32 r, 0, 0;":         1,
	"sub.cc.u32 r, c, a; subc.u32 r, 5, 1;":                          3,
	"mad.lo.cc.u32 r, a, 3, a; madc.hi.u32 r, a, 3, c;":              0x1234567a,
	"mad.lo.cc.u32 r, a, 3, c; madc.hi.u32 r, a, 3, c;":              0x12345679,
	"setp.lt.s32 p, a, c; selp.b32 r, 1, 2, p;":                      1,
	"setp.lt.u32 p, a, c; mov.u32 r, 1; @!p mov.u32 r, 2;":           2,
	"mov.u32 r, 1; { .reg .u32 r; mov.u32 r, 2; }":                   1,
	"ld.const.u32 r, [table+4];":                                     0x0807_0685,
	"mov.u64 w, table; add.s64 w, w, 5; ld.const.s8 r, [w+-1];":      0xffffff85,
	"ld.const.v2.u32 {r, _}, [table];":                               0x0403_0201,
	".local .align 8 .b8 l[8]; ld.local.u32 r, [l];":                 0xdbdbdbdb,
	".local .b32 l; st.local.u32 [l], a; ld.local.u8 r, [l+3];":      0x80,
	"st.global.u32 [o+1020], a; atom.global.min.u32 r, [o+1020], c;": 0x80000001,

	"st.global.v4.u32 [o+1008], {a, b, c, 7}; ld.global.nc.v2.u32 {_, r}, [o+1016];":                           7,
	".shared .b32 s; mov.u64 w, s; cvta.shared.u64 w, w; st.u32 [w], c; ld.shared.u32 r, [s];":                 0x12345678,
	"mov.u32 r, 1; $again: shl.b32 r, r, 1; /* ; */ setp.lt.u32 p, r, 100; @p bra $again; // mov.u32 r, 0; \n": 128,
}

// kernels have the buffer in o, the thread's number in a, and the address of its word of the buffer in w.
var kernels = map[string]string{
	// Each thread passes a number to its neighbour three times.
	"rotate": `.shared .align 4 .b8 k_$_tile[16]; mov.u32 r, a; mov.u32 c, 0;
		$round: shl.b32 b, a, 2; st.shared.u32 [b], r; bar.sync 0;
		add.s32 b, b, 4; and.b32 b, b, 12; ld.shared.u32 r, [b]; bar.sync 0;
		add.s32 c, c, 1; setp.lt.u32 p, c, 3; @p bra $round;
		st.global.u32 [w], r; mov.u64 w, k_$_tile;`,
	"stale":      ".shared .b32 s; ld.shared.u32 r, [s]; bar.sync 0; st.shared.u32 [s], 1; st.global.u32 [w], r;",
	"divergent":  "setp.eq.s32 p, a, 2; @p ret; bar.sync 0;",
	"beyond":     ".shared .b32 s; st.shared.u32 [s+4], a;",
	"misaligned": "ld.global.v2.u32 {a, b}, [w];",
	"increment":  "ld.global.u32 r, [w]; add.s32 r, r, 1; st.global.u32 [w], r;",
	// All threads load a word that depends on the column and two words that do not, and one thread stores.
	"counted": `mov.u32 b, %ctaid.y; ld.global.v2.u32 {r, c}, [o]; mad.wide.u32 w, b, 4, o; ld.global.u32 r, [w];
		setp.eq.s32 p, a, 0; @p st.global.u32 [o], r;`,
}

func entry(name, body string) string {
	return fmt.Sprintf(`.visible .entry %s(.param .u64 buffer) { .reg .pred p; .reg .b32 a, b, c, r; .reg .b64 o, w;
		ld.param.u64 o, [buffer]; mov.u32 a, %%tid.x; mad.wide.u32 w, a, 4, o; %s
		ret; }`, name, body)
}

func TestStandIn(t *testing.T) {
	dir := testenv.CUDAStandIn(t)
	program := filepath.Join(dir, "script")
	if out, err := exec.Command("cc", "-std=gnu23", "-Wall", "-Wextra", "-Werror", "-o", program, "testdata/script.c", "-L"+dir, "-l:libcuda.so.1").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	module, sequences := ".version 6.4 .target sm_60 .address_size 64 .const .align 8 .b8 table[8] = {1, 2, 3, 4, 133, 6, 7, 8};", slices.Sorted(maps.Keys(instructions))
	all, prints := "mov.u32 a, 0x80000001; mov.u32 b, -1; mov.u32 c, 305419896;", ""
	for i, s := range sequences {
		all, prints = fmt.Sprintf("%s { %s } st.global.u32 [o+%d], r;\n", all, s, 4*i), fmt.Sprint(prints, " print ", i)
	}
	module += entry("instructions", all)
	for _, name := range slices.Sorted(maps.Keys(kernels)) {
		module += entry(name, kernels[name])
	}
	run := func(script string, env ...string) string {
		c := exec.Command(program, strings.Fields(script)...)
		c.Dir, c.Stdin, c.Env = dir, strings.NewReader(module), append(env, "LD_LIBRARY_PATH="+dir, "PATH="+os.Getenv("PATH"))
		out, err := c.Output()
		if err != nil {
			t.Fatalf("%s: %v", script, err)
		}
		return strings.TrimSpace(string(out))
	}

	got := strings.Fields(run("load instructions down wait" + prints))
	if len(got) != len(sequences) {
		t.Fatal(got)
	}
	for i, s := range sequences {
		if want := fmt.Sprintf("%x", instructions[s]); got[i] != want {
			t.Errorf("%s gives %s, want %s", s, got[i], want)
		}
	}

	for _, c := range []struct{ name, env, script, want string }{
		{"barriers", "", "load rotate down wait print 0 print 1 print 2 print 3", "3 0 1 2"},
		{"shared memory of another block", "", "load stale down wait print 0", "dbdbdbdb"},
		{"a barrier that one thread misses", "", "load divergent wait", "error 719"},
		{"beyond shared memory", "", "load beyond wait", "error 700"},
		{"a misaligned vector", "", "load misaligned wait", "error 716"},
		{"no such kernel", "", "load none", "error 500"},
		{"a download arrives at the wait", "", "set 5 up 4 wait set 6 down print 0 wait print 0", "6 5"},
		{"pinned memory is read late", "", "set 5 up 4 set 6 down wait print 0", "6"},
		{"registered memory is read late", "", "pageable register set 5 up 4 set 6 down wait print 0", "6"},
		{"pageable copies block", "", "pageable set 5 up 4 set 6 down print 0", "5"},
		{"memory is registered twice", "", "register", "error 712"},
		{"a copy beyond a buffer", "", "up 1028", "error 1"},
		{"an event orders streams", "ORDER=0", "on 1 set 5 up 4 record on 0 await down wait print 0", "5"},
		{"a reader without an event", "ORDER=0", "on 1 set 5 up 4 record on 0 down wait print 0", "dbdbdbdb"},
		{"a writer without an event", "ORDER=1", "set 5 down on 1 up 4 on 0 wait print 0", "5"},
		{"a writer with an event", "ORDER=1", "set 5 down record on 1 await up 4 on 0 wait print 0", "dbdbdbdb"},
		{"memory that is not wiped", "WIPED=1", "set 5 up 4 free", "error 1"},
		{"memory that is wiped", "WIPED=1", "set 0 up 4 free", ""},
		{"a full card", "FREE_MIB=0", "", "error 2"},
		{"an old card", "CAPABILITY=52", "load", "error 218"},
		{"a failing card", "FAIL_AT=2", "load increment down wait print 0 increment", "dbdbdbdd error 214"},
		{"a broken driver", "BROKEN=script", "", "error 999"},
		{"recording", "RECORD=tape", "load set 5 up 4 increment down wait print 0", "7"},
		{"replaying", "REPLAY=tape", "load increment down wait print 0 set 0 increment down wait print 0", "7 7"},
		{"replaying other calls", "REPLAY=tape", "down wait", "error 999"},
	} {
		if got := run(c.script, strings.Fields(c.env)...); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}

	run("load on 1 up 8 record on 0 await counted down wait", "TRACE=trace")
	trace, err := os.ReadFile(filepath.Join(dir, "trace"))
	want := fmt.Sprintf("alloc 1024\npin 1024\nmodule %d\nup 1 2 8\nawait 2 1 1\nlaunch 3 1 counted\ndown 4 1 1024\nwait 4\nran 3 2 50 7 32 64 8\n", len(module))
	if got := regexp.MustCompile(`(?m)^\d+ `).ReplaceAllString(string(trace), ""); err != nil || got != want {
		t.Errorf("the trace is\n%s(%v), want\n%s", got, err, want)
	}
}
