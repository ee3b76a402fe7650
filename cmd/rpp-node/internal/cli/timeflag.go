package cli

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/prover/platform/plaintext"
)

// Time is a flag value for a point in time: a duration before now, a date, or a timestamp as this
// program prints it. The default time zone is UTC.
type Time struct{ time.Time }

var timeLayouts = []string{
	time.RFC3339Nano, "2006-01-02T15:04:05.999999999", "2006-01-02T15:04", "2006-01-02 15:04:05.999999999", "2006-01-02 15:04", "2006-01-02",
	"2006-01-02 15:04:05.999999999Z07:00",
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (m *Time) UnmarshalText(b []byte) error {
	text := strings.TrimSpace(string(b))
	if at, ok := parseTimestamp(text); ok {
		if at.Unix() < 0 {
			return errors.New("the time is before 1970")
		}
		m.Time = at
		return nil
	}
	if strings.EqualFold(text, "now") {
		m.Time = time.Now()
		return nil
	}
	ago, err := config.ParseDuration(strings.TrimSuffix(text, " ago"))
	if err != nil {
		return fmt.Errorf("%s: expected a duration before now, such as 90m or 24h, or a timestamp, such as 2026-03-01T14:05:00Z", plaintext.Quote(text))
	}
	m.Time = time.Now().Add(-ago)
	return nil
}

// FutureTime is a flag value for a point in the future: a duration from now, or a timestamp as for Time.
type FutureTime struct{ time.Time }

// UnmarshalText implements encoding.TextUnmarshaler.
func (m *FutureTime) UnmarshalText(b []byte) error {
	text := strings.TrimSpace(string(b))
	now := time.Now()
	at, ok := parseTimestamp(text)
	if !ok {
		left, err := config.ParseDuration(text)
		if err != nil {
			return fmt.Errorf("%s: expected a duration from now, such as 30s or 2h, or a timestamp, such as 2026-03-01T14:05:00Z", plaintext.Quote(text))
		}
		at = now.Add(left)
	}
	if !at.After(now) {
		return fmt.Errorf("%s: is not in the future; this machine's time is %s", plaintext.Quote(text), now.UTC().Format(time.RFC3339))
	}
	m.Time = at
	return nil
}

func parseTimestamp(text string) (time.Time, bool) {
	for _, layout := range timeLayouts {
		if at, err := time.Parse(layout, strings.ToUpper(text)); err == nil {
			return at, true
		}
	}
	return time.Time{}, false
}
