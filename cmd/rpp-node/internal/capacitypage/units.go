package capacitypage

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"rpp-node/cmd/rpp-node/internal/capacity"
)

// nothing stands where there is no figure.
const nothing = "-"

// number has three digits that count, or all before the point.
func number(v float64) string {
	if math.Abs(v) >= 100 {
		return fmt.Sprintf("%.0f", v)
	}
	v, _ = strconv.ParseFloat(fmt.Sprintf("%.3g", v), 64)
	return strconv.FormatFloat(v, 'f', -1, 64)
}

func percent(share float64) string { return number(100*share) + " %" }
func signed(share float64) string  { return fmt.Sprintf("%+.1f %%", 100*share) }

func millis(ms float64) string {
	switch {
	case ms == 0:
		return nothing
	case math.Abs(ms) < 1000:
		return number(ms) + " ms"
	}
	return number(ms/1000) + " s"
}

func money(v float64) string {
	switch {
	case v == 0:
		return nothing
	case v < 1 && len(number(v)) > len("0.00"):
		return number(v)
	}
	return fmt.Sprintf("%.2f", v)
}

func lasting(seconds float64) string {
	switch {
	case seconds < 120:
		return number(seconds) + " s"
	case seconds < 7200:
		return number(seconds/60) + " min"
	}
	return number(seconds/3600) + " h"
}

func moment(ms int64, layout string) string { return time.UnixMilli(ms).UTC().Format(layout) }

func between(i capacity.Interval, unit func(float64) string) string {
	if low, high := unit(i.Low), unit(i.High); low != high {
		return low + " to " + high
	}
	return unit(i.Low)
}

func basis(assumed bool) string {
	if assumed {
		return "assumed"
	}
	return "measured"
}
