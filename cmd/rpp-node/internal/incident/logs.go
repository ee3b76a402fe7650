package incident

import (
	"bufio"
	"bytes"
	"fmt"
	"regexp"
	"sync"
	"time"

	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/prover/platform/plaintext"
)

// logTime finds the time of a line in the text and in the JSON format of a node's log, also behind
// the prefix that journalctl or a container runtime adds.
var logTime = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?:^|\s)time=(\S+)|"time"\s*:\s*"([^"]+)"`)
})

// maxLogLineBytes bounds one line of a log.
const maxLogLineBytes = 1 << 20

// logExcerpt reads a log line by line and keeps the lines of a period. A line without a time
// belongs to the line before it. A file in which no line has a time is refused.
func logExcerpt(name string, from, until int64) ([]byte, error) {
	in, err := fileio.Open(name)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	if err := plaintext.CheckMark(in.Head); err != nil {
		return nil, exit.UsageError(fmt.Errorf("%s: %w", name, err))
	}
	var out bytes.Buffer
	keep, timed := false, false
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, maxLogLineBytes)
	for lines.Scan() {
		if found := logTime().FindSubmatch(lines.Bytes()); found != nil {
			if at, err := time.Parse(time.RFC3339Nano, string(found[1])+string(found[2])); err == nil {
				keep, timed = at.UnixMilli() >= from && at.UnixMilli() <= until, true
			}
		}
		if keep {
			out.Write(lines.Bytes())
			out.WriteByte('\n')
		}
		if out.Len() > MaxFileBytes {
			return nil, exit.UsageError(fmt.Errorf("%s: the lines in that period exceed %d MiB; shorten the period with --from and --to", name, MaxFileBytes>>20))
		}
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if !timed && len(in.Head) > 0 {
		return nil, exit.UsageError(fmt.Errorf("%s: no line has a timestamp in the format that nodes write; name an uncompressed log in the text or JSON format", name))
	}
	return out.Bytes(), nil
}
