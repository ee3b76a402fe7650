package child

import (
	"bytes"
	"log/slog"
	"strings"
	"sync"
)

// stderrLog receives a process's standard error. It logs each line, and keeps up to MaxCrashTextBytes for the report of
// a crash. It normally keeps the end of the output. A crashing Go program, however, prints the cause first and long
// stack traces after it, so once such a cause appears, stderrLog keeps the text that begins there.
type stderrLog struct {
	log *slog.Logger

	mu          sync.Mutex
	partialLine []byte // guarded by mu; the unfinished line, cut off at MaxLineBytes
	tail        []byte // guarded by mu; the text that is kept
	crashSeen   bool   // guarded by mu; tail begins with the cause of a crash
}

// crashPrefixes are the beginnings of the lines in which a Go program prints the cause of a crash.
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

// flushLine logs partialLine and moves it to tail. The caller must hold w.mu.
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

// tailText returns the text that is kept, including an unfinished last line.
func (w *stderrLog) tailText() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.partialLine) > 0 {
		w.flushLine()
	}
	return strings.TrimSpace(string(w.tail))
}
