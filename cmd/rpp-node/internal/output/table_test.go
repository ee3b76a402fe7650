package output

import (
	"bytes"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestTable(t *testing.T) {
	job := strings.Repeat("9f2c", 16)
	fill := func(columns string) string {
		t.Setenv("COLUMNS", columns)
		var b bytes.Buffer
		table := NewTable(&b, "JOB", "FAMILY", "STATE", "ACCEPTED", "DEVICE", "PROOF")
		table.Row(Cell{job, job[:16]}, "pruning", "released", "2026-12-21 10:40:33.123", "worker-1/0", "264.0 KiB")
		table.Row(Cell{job, job[:16]}, "é\x1b[31m", "accepted", "2026-12-21 10:40:34.123", "", "")
		if err := table.Flush(); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	for columns, want := range map[string]string{
		"": "JOB" + strings.Repeat(" ", 63) + "FAMILY   STATE     ACCEPTED                 DEVICE      PROOF\n" +
			job + "  pruning  released  2026-12-21 10:40:33.123  worker-1/0  264.0 KiB\n" +
			job + "  é?[31m   accepted  2026-12-21 10:40:34.123  -           -\n",
		"100": "JOB               FAMILY   STATE     ACCEPTED                 DEVICE      PROOF\n" +
			"9f2c9f2c9f2c9f2c  pruning  released  2026-12-21 10:40:33.123  worker-1/0  264.0 KiB\n" +
			"9f2c9f2c9f2c9f2c  é?[31m   accepted  2026-12-21 10:40:34.123  -           -\n",
		"60": "JOB               FAMILY   STATE     ACCEPTED\n" +
			"    DEVICE      PROOF\n" +
			"9f2c9f2c9f2c9f2c  pruning  released  2026-12-21 10:40:33.123\n" +
			"    worker-1/0  264.0 KiB\n" +
			"9f2c9f2c9f2c9f2c  é?[31m   accepted  2026-12-21 10:40:34.123\n",
	} {
		if got := fill(columns); got != want {
			t.Errorf("%q columns:\n%swant\n%s", columns, got, want)
		}
	}
}

// The last column wraps below itself, if it has space.
func TestTableWrapsText(t *testing.T) {
	t.Setenv("COLUMNS", "40")
	var b bytes.Buffer
	table := NewTable(&b)
	table.Row("  state", "failed")
	table.Row("  reason", "the device ran out of memory, and nobody else has more")
	if err := table.Flush(); err != nil {
		t.Fatal(err)
	}
	want := "  state   failed\n" +
		"  reason  the device ran out of memory,\n" +
		"          and nobody else has more\n"
	if b.String() != want {
		t.Errorf("got\n%swant\n%s", &b, want)
	}
	for line := range strings.Lines(b.String()) {
		if utf8.RuneCountInString(line) > 41 {
			t.Errorf("%q is too long", line)
		}
	}
}
