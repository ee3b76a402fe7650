package devices

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"
)

func TestCheckThatHangsShowsProgressAndTimesOut(t *testing.T) {
	var log bytes.Buffer
	_, err := runWithTimeout(slog.New(slog.NewTextHandler(&log, nil)), time.Second, "sleep", "600")
	if err == nil || !strings.Contains(err.Error(), "timed out after 1s") || !strings.Contains(log.String(), "still waiting") {
		t.Errorf("the error is %v, and the log is %q", err, log.String())
	}
}

func TestCheckThatFailsGivesItsOwnReason(t *testing.T) {
	_, err := runWithTimeout(slog.New(slog.DiscardHandler), time.Hour, "sh", "-c", "echo 'rpp-node: no GPU' >&2; exit 1")
	if err == nil || err.Error() != "no GPU" {
		t.Errorf("the error is %v", err)
	}
}
