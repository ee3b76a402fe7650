package main

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgressPrintsTheLatestLineUntilItIsStopped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p progress
		var out strings.Builder
		stop := p.start(&out, "gate-a")
		time.Sleep(90 * time.Second)
		io.WriteString(&p, "=== RUN   TestGate\n    gate_test.go:7: 10 of 20 jobs\n")
		io.WriteString(&p, "\n")
		time.Sleep(2 * time.Minute)
		stop()
		time.Sleep(time.Hour)

		const want = "gate-a has run for 1m0s: no output yet\n" +
			"gate-a has run for 2m0s: gate_test.go:7: 10 of 20 jobs\n" +
			"gate-a has run for 3m0s: gate_test.go:7: 10 of 20 jobs\n"
		if out.String() != want {
			t.Errorf("got:\n%swant:\n%s", &out, want)
		}
	})
}
