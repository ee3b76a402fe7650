package ptx

import (
	"strings"
	"testing"
)

func module(body string) string {
	return ".version 6.4\n.target sm_60\n.address_size 64\n.visible .entry k(.param .u64 out) {\n" +
		".reg .pred %p; .reg .b32 %r<4>; .reg .b64 %rd<4>;\n" + body + "\n}\n"
}

// The tests of the command standin run translated code. This test needs no C compiler.
func TestRefusals(t *testing.T) {
	if _, err := Translate(module("add.s32 %r0, %r1, 1; ret;")); err != nil {
		t.Fatal(err)
	}
	for body, want := range map[string]string{
		"sin.approx.f32 %r0, %r1;":            "line 6: unknown instruction sin.approx.f32",
		"add.f32 %r0, %r1, %r2;":              "unknown instruction",
		"add.sat.s32 %r0, %r1, %r2;":          "unknown instruction",
		"mul.u32 %r0, %r1, %r2;":              "unknown instruction",
		"setp.lo.u32 %p, %r1, %r2;":           "unknown instruction",
		"bfe.s32 %r0, %r1, 1, 2;":             "unknown instruction",
		"bar.arrive 0;":                       "unknown instruction",
		"atom.global.inc.u32 %r0, [%rd0], 1;": "unknown instruction",
		"st.const.u32 [%rd0], %r0;":           "unknown instruction",
		"bar.sync 0, 64;":                     "needs 1 operands",
		"add.s32 %r0, %r1;":                   "needs 3 operands",
		"add.s32 %r0, %rd1, 1;":               "needs an operand of 32 bits",
		"mul.wide.u32 %r0, %r1, %r2;":         "needs a register of 64 bits",
		"mov.u32 %tid.x, 1;":                  "needs a register",
		"mov.u32 %r0, %laneid;":               "%laneid is not declared",
		"{ .reg .b32 t; } mov.u32 t, 1;":      "t is not declared",
		".reg .b32 %r1;":                      "declared twice",
		".reg .f32 %f;":                       "unknown type",
		"mov.u32 %r0, 0f3F800000;":            "not an integer",
		"ld.global.u32 %r0, [%r1];":           "needs an operand of 64 bits",
		"ld.global.u32 %r0, [out];":           "needs an address in its state space",
		"ld.global.v4.u32 {%r0,%r1}, [%rd0];": "does not match",
		"} .func f() {":                       "unknown directive",
		"{":                                   "unexpected end",

		".shared .b8 s[49153]; mov.u64 %rd0, s;": "the limit is 49152",
	} {
		if _, err := Translate(module(body)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", body, err, want)
		}
	}
}
