package main

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestEveryWayToDependOnShortIsFound(t *testing.T) {
	const plain = "func TestPlain(t *testing.T) { other() }\nfunc other() {}\n"
	for source, want := range map[string]string{
		"": "",
		"func TestA(t *testing.T) { testenv.Long(t) }":                                                          "TestA",
		"func FuzzA(f *testing.F) { if testing.Short() {} }":                                                    "FuzzA",
		"func TestA(t *testing.T) { t.Run(``, func(t *testing.T) { testenv.FullOnly(t, ``) }) }":                "TestA",
		"func TestA(t *testing.T) { a() }\nfunc a() { b(); a() }\nfunc b() { testing.Short() }":                 "TestA",
		"func TestA(t *testing.T) { newRig().start() }\nfunc (r rig) start() { testenv.Long(r.t) }":             "TestA",
		"func TestA(t *testing.T) { _ = cases }\nvar cases = []any{func() bool { return testing.Short() }}":     "TestA",
		"func TestA(t *testing.T) { use(testenv.Long) }\nfunc BenchmarkA(b *testing.B) { testenv.Long(b) }":     "TestA",
		"func TestMain(m *testing.M) { setUp() }\nfunc setUp() { testing.Short() }\nfunc Example_client() {}":   "Example_client TestPlain",
		"func Testify() { testing.Short() }\nfunc (r rig) TestB() { testing.Short() }\nfunc TestC() { Long() }": "",
	} {
		tests, err := longTests(fstest.MapFS{
			"a_test.go":     {Data: []byte("package p\n" + source)},
			"plain_test.go": {Data: []byte("package p\n" + plain)},
		})
		if got := strings.Join(tests, " "); err != nil || got != want {
			t.Errorf("found %q (%v), want %q in:\n%s", got, err, want, source)
		}
	}
}

func TestHelperPackageMayNotDependOnShort(t *testing.T) {
	_, err := longTests(fstest.MapFS{"rig.go": {Data: []byte("package rig\nfunc Start(t *testing.T) { testenv.Long(t) }")}})
	if err == nil {
		t.Error("the tests that call this package would never run at full size")
	}
}
