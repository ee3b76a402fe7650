package admin

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/store"
	"rpp-node/store/audit"
)

// prunedLog returns the export of a log that has deleted records 1 to 3 of 6, and the heads of all records by sequence.
func prunedLog(t *testing.T) (export string, heads []audit.Head) {
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	db, err := store.Open(store.Options{Dir: t.TempDir(), CacheBytes: 1 << 20, MemTableBytes: 1 << 18})
	check(err)
	defer db.Close()
	now := time.Unix(1e9, 0)
	log, err := audit.New(db, func() time.Time { return now })
	check(err)
	heads = []audit.Head{{}}
	for range 6 {
		_, err := log.Append(audit.Event{Action: "test"})
		check(err)
		heads = append(heads, log.Head())
	}
	_, err = log.Prune(now.Add(time.Hour), 4, audit.Event{})
	check(err)
	var lines strings.Builder
	check(log.Export(&lines, 0, 0))
	return lines.String(), heads
}

func TestVerdictOnAnchorsAndDeletions(t *testing.T) {
	export, heads := prunedLog(t)
	_, cut, _ := strings.Cut(export, "\n")
	for name, c := range map[string]struct {
		log      string
		seen     review
		verdict  string
		compared bool
	}{
		"retention":                      {export, review{recorded: heads[5]}, "sound", true},
		"a further record is deleted":    {cut, review{recorded: heads[5]}, "broken", true},
		"the anchored record is deleted": {export, review{recorded: heads[3]}, "broken", true},
		"an earlier anchor is named":     {export, review{named: heads[3]}, "", false},
		"rolled back":                    {export, review{recorded: audit.Head{Sequence: 9}}, "broken", true},
		"rewritten":                      {export, review{recorded: audit.Head{Sequence: 5}}, "broken", true},
		"the loss is accepted":           {export, review{recorded: audit.Waiver(heads[5])}, "sound", false},
	} {
		var out bytes.Buffer
		c.seen.whole = true
		err := new(auditVerifyCmd).report(&cli.Env{Out: &out, Err: io.Discard}, "a", strings.NewReader(c.log), &c.seen)
		verdict, _, _ := strings.Cut(out.String(), ":")
		compared := strings.Contains(out.String(), "compared with the anchor")
		if verdict != c.verdict || compared != c.compared || (err == nil) != (verdict == "sound") || errors.Is(err, exit.ErrRejected) != (verdict == "broken") {
			t.Errorf("%s: %v, after the output %q", name, err, out.String())
		}
	}
}
