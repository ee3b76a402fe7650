package cli

import (
	"testing"
	"time"
)

func TestTime(t *testing.T) {
	at := time.Date(2026, 3, 1, 14, 5, 0, 0, time.UTC)
	for text, want := range map[string]time.Time{
		"2026-03-01T14:05:00Z":      at,
		"2026-03-01t16:05:00+02:00": at,
		"2026-03-01 14:05:00.000":   at,
		" 2026-03-01 14:05\r\n":     at,
		"2026-03-01":                at.Truncate(24 * time.Hour),
		"90m":                       time.Now().Add(-90 * time.Minute),
		"7d":                        time.Now().Add(-7 * 24 * time.Hour),
		"2h ago":                    time.Now().Add(-2 * time.Hour),
	} {
		var m Time
		if err := m.UnmarshalText([]byte(text)); err != nil || m.Sub(want).Abs() > time.Minute {
			t.Errorf("%q is %v, %v; want %v", text, m.Time, err, want)
		}
	}
	for _, text := range []string{"", "-5m", "yesterday", "14:05", "90", "1800-01-01"} {
		if err := new(Time).UnmarshalText([]byte(text)); err == nil {
			t.Errorf("%q is a time", text)
		}
	}
}
