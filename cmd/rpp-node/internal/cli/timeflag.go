package cli

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/prover/plaintext"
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
	for _, layout := range timeLayouts {
		if at, err := time.Parse(layout, strings.ToUpper(text)); err == nil {
			if at.Unix() < 0 {
				return errors.New("the time is before 1970")
			}
			m.Time = at
			return nil
		}
	}
	if strings.EqualFold(text, "now") {
		m.Time = time.Now()
		return nil
	}
	ago, err := config.ParseDuration(strings.TrimSuffix(text, " ago"))
	if digits, ok := strings.CutSuffix(strings.ToLower(strings.TrimSuffix(text, " ago")), "d"); ok {
		var days uint64
		days, err = parseDecimal(digits, 10_000)
		ago = time.Duration(days) * 24 * time.Hour
	}
	if err != nil || ago < 0 {
		return fmt.Errorf("%s: expected a duration before now, such as 90m or 24h, or a timestamp, such as 2026-03-01T14:05:00Z", plaintext.Quote(text))
	}
	m.Time = time.Now().Add(-ago)
	return nil
}
