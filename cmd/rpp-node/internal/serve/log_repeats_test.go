package serve

import (
	"bytes"
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"
)

// A line that repeats itself twenty times a second, for a day, is a few hundred kilobytes, and
// none of its repetitions goes uncounted. What is said of each job stays.
func TestLogCountsRepetitions(t *testing.T) {
	var out bytes.Buffer
	h := withoutRepeats(slog.NewTextHandler(&out, nil)).WithAttrs([]slog.Attr{slog.String("node", "a")})
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	say := func(text string, attrs ...slog.Attr) {
		r := slog.NewRecord(now, slog.LevelWarn, text, 0)
		r.AddAttrs(attrs...)
		if err := h.Handle(context.Background(), r); err != nil {
			t.Fatal(err)
		}
	}
	const a = 24 * 60 * 60 * 20
	for i := range a {
		say("no quorum", slog.Int("term", i))
		now = now.Add(50 * time.Millisecond)
	}
	if out.Len() > 300_000 {
		t.Errorf("%d bytes a day", out.Len())
	}
	now = now.Add(2 * repeatSpan)
	say("something else")
	shown, counted := strings.Count(out.String(), "no quorum"), 0
	for _, line := range strings.Split(out.String(), "\n") {
		if _, n, ok := strings.Cut(line, "repeated="); ok {
			left := 0
			for _, c := range n {
				left = 10*left + int(c-'0')
			}
			counted += left
			shown--
		}
	}
	if shown+counted != a {
		t.Errorf("%d shown and %d counted of %d", shown, counted, a)
	}
	out.Reset()
	for i := range 100 {
		say("proved", slog.String("job", strings.Repeat("x", i)))
	}
	if n := strings.Count(out.String(), "proved"); n != 100 {
		t.Errorf("%d of 100 jobs are told", n)
	}
	for range 100 {
		say("refused", slog.String("code", "C501-no-leader"))
	}
	say("refused", slog.String("code", "C204-witness"))
	if !strings.Contains(out.String(), "C204-witness") {
		t.Error("a frequent error hides another error")
	}
	out.Reset()
	now = now.Add(3 * repeatSpan)
	say("calm")
	now = now.Add(3 * repeatSpan)
	say("no quorum")
	if !strings.Contains(out.String(), "no quorum") {
		t.Error("what was quiet for long is not shown at once")
	}
}
