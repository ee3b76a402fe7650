package main

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// The go command of this test knows one newest patch, and ends the script where the scan would begin.
func TestReleaseNeedsACurrentDatabaseAndGo(t *testing.T) {
	daysAgo := func(days int) time.Time { return time.Now().UTC().AddDate(0, 0, -days) }
	for name, test := range map[string]struct {
		flag, newestGo string
		updated        time.Time
		scans          bool
	}{
		"a current database":           {"--release", "1.26.10", daysAgo(3), true},
		"an old database":              {"--release", "1.26.10", daysAgo(31), false},
		"an undated database":          {"--release", "1.26.10", time.Time{}, false},
		"a newer Go":                   {"--release", "1.26.11", daysAgo(3), false},
		"a proxy that lags":            {"--release", "1.26.9", daysAgo(3), true},
		"an old database for a change": {"", "1.26.11", daysAgo(31), true},
	} {
		c := newScratchClone(t, "vuln", "skips")
		c.write(".ci/go-version", "1.26.10\n")
		c.write("bin/go", "#!/bin/sh\n[ $1 != list ] || exec echo "+test.newestGo+"\necho the scan begins\nexit 1\n")
		c.write("index/db.json", fmt.Sprintf(`{"modified":%q}`, test.updated.Format(time.RFC3339)))
		out, _ := c.run("tar -czf db.tgz index && PATH=$PWD/bin:$PATH .ci/vuln " + test.flag + " db.tgz")
		if strings.Contains(out, "the scan begins") != test.scans || !strings.Contains(out, " days old") {
			t.Errorf("%s:\n%s", name, out)
		}
	}
}
