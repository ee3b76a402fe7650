package monitoring

import (
	"fmt"
	"time"
)

// promDuration writes a time as PromQL has it.
func promDuration(d time.Duration) string {
	switch {
	case d%time.Minute == 0:
		return fmt.Sprintf("%dm", d/time.Minute)
	case d%time.Second == 0:
		return fmt.Sprintf("%ds", d/time.Second)
	}
	return fmt.Sprintf("%dms", d/time.Millisecond)
}

// bucketRates is the growth of a histogram's buckets over a window.
func bucketRates(histogram, selector, window string) string {
	return fmt.Sprintf("rate(%s_bucket%s[%s])", histogram, selector, window)
}
