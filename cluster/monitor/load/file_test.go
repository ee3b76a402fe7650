package load

import (
	_ "embed"
	"errors"
	"strings"
	"testing"
)

//go:embed testdata/load_v1.jsonl
var golden string

func rewritten(text string) (string, error) {
	r, err := Decode([]byte(text))
	if err != nil {
		return "", err
	}
	var b strings.Builder
	err = r.Write(&b)
	return b.String(), err
}

// The golden file is written as it was read, however it was saved.
func TestGolden(t *testing.T) {
	l := strings.SplitAfter(golden, "\n")
	for name, text := range map[string]string{
		"clean":    golden,
		"BOM":      "\ufeff" + golden,
		"UTF-16":   "\xff\xfe" + strings.Join(strings.Split(golden, ""), "\x00") + "\x00",
		"CRLF":     "\r\n" + strings.ReplaceAll(golden, "\n", " \r\n\r\n"),
		"no end":   strings.TrimSpace(golden),
		"case":     strings.ReplaceAll(golden, `"class":"state"`, `"Class": " State"`),
		"shuffled": l[0] + l[4] + l[3] + l[2] + l[1],
		"tenants":  strings.ReplaceAll(golden, `"tenant":1`, `"tenant":77`),
	} {
		if got, err := rewritten(text); got != golden {
			t.Errorf("%s: %v\n%s", name, err, got)
		}
	}
}

func TestRefusals(t *testing.T) {
	for _, c := range [][3]string{
		{golden, "", "line 1: expected"},
		{"rpp-load-1", "rpp-load-2", `its format is "rpp-load-2"`},
		{`"cells":65536`, `"cells":0`, "line 4: cells: 0"},
		{`"cells":65536`, `"cels":1`, `unknown field "cels"`},
		{`"class":"state"`, `"class":"\u001b"`, `class: "\x1b"`},
		{`"wall_ms":500`, `"wall_ms":-1`, "line 3: a time"},
		{`"split_max":4`, `"split_max":0`, "SplitMax"},
		{`"at_ms":6000`, `"at_ms":1800000000000`, "more than a year"},
		{`{"shed":{"at_ms":6000,"count":3}}`, `{}`, "expected exactly one of"},
		{`3}}`, `3}`, "line 5: unexpected EOF"},
		{"\n", "\r", "one object per line"},
		{`3}}`, `3}}` + strings.Repeat("\n", MaxLines), "record a shorter period"},
	} {
		if _, err := rewritten(strings.ReplaceAll(golden, c[0], c[1])); !errors.Is(err, ErrFormat) || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%v, want %q", err, c[2])
		}
	}
}

func TestBetween(t *testing.T) {
	r, _ := Decode([]byte(golden))
	if p := r.Between(5000, 6000); len(p.Jobs) != 1 || len(p.Shed) != 0 || len(p.Fleets) != 1 || p.Fleets[0].AtMS != 5000 || r.Fleets[0].AtMS != 1000 {
		t.Errorf("%+v", p)
	}
	if p := r.Between(20_000, 0); p.Span() != 0 || len(p.Jobs)+len(p.Fleets) != 0 {
		t.Errorf("%+v", p)
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(golden)
	f.Fuzz(func(t *testing.T, text string) {
		if once, err := rewritten(text); err == nil {
			if twice, err := rewritten(once); twice != once {
				t.Fatalf("%v\n%s\n%s", err, once, twice)
			}
		}
	})
}
