package paired

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestRunAlternatesAndRecordsEachPair(t *testing.T) {
	for done, wantOrder := range map[string]string{"": "ABBAAB", "3": "BAABBA"} {
		path := filepath.Join(t.TempDir(), "samples")
		t.Setenv(FileVariable, path)
		t.Setenv(CountVariable, "3")
		t.Setenv(DoneVariable, done)
		order := ""
		subject := func() Times {
			order += "A"
			return Times{"cpu": 3 * time.Second, "client": time.Second}
		}
		base := func() Times {
			order += "B"
			return Times{"cpu": 2 * time.Second}
		}
		Run(t, subject, base)
		if order != wantOrder {
			t.Errorf("after %q pairs, the order is %s, want %s", done, order, wantOrder)
		}
		const pair = `{"name":"client/subject","value":1}
{"name":"cpu","value":1.5}
{"name":"cpu/subject","value":3}
{"name":"cpu/base","value":2}
`
		got, err := os.ReadFile(path)
		if err != nil || string(got) != strings.Repeat(pair, 3) {
			t.Errorf("the file has %s, with the error %v", got, err)
		}
	}
}
