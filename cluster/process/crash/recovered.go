package crash

import (
	"fmt"
	"io"
	"log"
	"log/slog"
	"strings"
)

// Redact returns the harmless part of a panic's value, of a stack trace, or of a message that is
// followed by a stack trace.
func Redact(report any) string {
	var kept []string
	for i, s := range strings.Split(fmt.Sprint(report), "\n") {
		var l line
		if i == 0 {
			l.addMessage(s)
		} else if !l.addAllowed(s) {
			continue
		}
		kept = append(kept, string(l.bytes[:l.n]))
	}
	return strings.Join(kept, "\n")
}

// HasStack reports whether a message of a library contains a stack trace.
func HasStack(message string) bool { return strings.Contains(message, "goroutine ") }

// ServerLog returns the ErrorLog for an http.Server, which logs the panics of its handlers.
func ServerLog(to *slog.Logger, level slog.Level) *log.Logger {
	return log.New(serverLog{slog.NewLogLogger(to.Handler(), level).Writer()}, "", 0)
}

// serverLog receives one message with each call.
type serverLog struct{ out io.Writer }

func (l serverLog) Write(p []byte) (int, error) {
	message := string(p)
	if HasStack(message) {
		message = Redact(message)
	}
	_, err := io.WriteString(l.out, message)
	return len(p), err
}
