package child

import (
	"bytes"
	"log/slog"
	"strings"
	"sync"
)

// stderrLog listens to a process's standard error: each line is logged, and the last words
// are kept. Those of a Go program that dies begin with a line that says why, and may be
// followed by more goroutines than anybody keeps.
type stderrLog struct {
	log *slog.Logger

	mu          sync.Mutex
	partialLine []byte // guarded by mu; not ended yet
	tail        []byte // guarded by mu
	crashSeen   bool   // guarded by mu; kept begins with the reason
}

// crashPrefixes begin the line in which a Go program says why it dies.
var crashPrefixes = []string{"panic: ", "fatal error: ", "runtime: ", "fakecgo: ", "SIG"}

// Write implements io.Writer.
func (w *stderrLog) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for rest := p; len(rest) > 0; {
		part, after, ended := bytes.Cut(rest, []byte("\n"))
		w.partialLine = append(w.partialLine, part[:min(len(part), MaxLineBytes-len(w.partialLine))]...)
		if ended {
			w.flushLine()
		}
		rest = after
	}
	return len(p), nil
}

// flushLine takes in a line.
func (w *stderrLog) flushLine() {
	line := string(w.partialLine)
	w.partialLine = w.partialLine[:0]
	if line == "" {
		return
	}
	w.log.Warn("device process", "line", line)
	if !w.crashSeen {
		for _, r := range crashPrefixes {
			if strings.HasPrefix(line, r) {
				w.crashSeen, w.tail = true, nil
			}
		}
	}
	w.tail = append(append(w.tail, line...), '\n')
	if over := len(w.tail) - MaxCrashTextBytes; over > 0 {
		if w.crashSeen {
			w.tail = w.tail[:MaxCrashTextBytes]
		} else {
			w.tail = w.tail[over:]
		}
	}
}

// tailText are the last words.
func (w *stderrLog) tailText() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.partialLine) > 0 {
		w.flushLine()
	}
	return strings.TrimSpace(string(w.tail))
}
