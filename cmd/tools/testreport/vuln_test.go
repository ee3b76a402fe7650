package main

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// fakeGo is a go command that builds fakeScanner. Its proxy names $NEWEST_GO as the newest patch of the clone's Go, and
// $LATEST_GO as the newest of all releases. It creates the file "other-command" for any other request.
const fakeGo = `#!/bin/sh
case $* in
list*go@latest) [ -n "$LATEST_GO" ] && echo "$LATEST_GO" ;;
list*go@1.26) [ -n "$NEWEST_GO" ] && echo "$NEWEST_GO" ;;
build*) cp scanner "$3" ;;
*) touch other-command ;;
esac
`

// fakeScanner has an online database of the date $ONLINE. It creates the file "scanned" when it scans the project.
// .ci/release tests the real scanner.
const fakeScanner = `#!/bin/sh
case $* in
-version) [ -n "$ONLINE" ] && echo "DB updated: $ONLINE" ;;
*canary*) echo 'Vulnerability #1'; exit 3 ;;
*) touch scanned; exit "${FINDING:-0}" ;;
esac
`

func daysAgo(days int) string { return time.Now().UTC().AddDate(0, 0, -days).Format(time.RFC3339) }

// newVulnClone returns a clone that is built with Go 1.26.10, and has a database of the given date in the folder db.
func newVulnClone(t *testing.T, updated string) scratchClone {
	c := newScratchClone(t, "vuln", "skips")
	c.write(".ci/go-version", "1.26.10\n")
	c.write("bin/go", fakeGo)
	c.write("scanner", fakeScanner)
	c.write("db/index/db.json", fmt.Sprintf(`{"modified":%q}`, updated))
	return c
}

// vuln runs .ci/vuln. Unless the variables say otherwise, the clone's Go is the newest patch, and supported.
func (c scratchClone) vuln(variables, arguments string) (out string, scanned bool, err error) {
	out, err = c.run("rm -f scanned; PATH=$PWD/bin:$PATH NEWEST_GO=1.26.10 LATEST_GO=1.27.3 " + variables + " .ci/vuln " + arguments)
	_, missing := os.Stat(filepath.Join(c.dir, "scanned"))
	return out, missing == nil, err
}

func TestOnlyAStrictScanNeedsACurrentDatabaseAndGo(t *testing.T) {
	for name, test := range map[string]struct {
		updated, variables, database string
		warning                      string // empty if a strict scan passes
	}{
		"a current copy":          {daysAgo(3), "", "db", ""},
		"an old copy":             {daysAgo(32), "", "db", "days old"},
		"a higher limit":          {daysAgo(32), "VULNDB_MAX_AGE_DAYS=45", "db", ""},
		"a lower limit":           {daysAgo(7), "VULNDB_MAX_AGE_DAYS=5", "db", "days old"},
		"an undated copy":         {"0001-01-01T00:00:00Z", "", "db", "age is unknown"},
		"an impossible date":      {"2026-19-45T00:00:00Z", "", "db", "age is unknown"},
		"a copy from the future":  {daysAgo(-9), "", "db", "future"},
		"a quiet month online":    {"", "ONLINE=" + daysAgo(35), "", ""},
		"a newer Go":              {daysAgo(3), "NEWEST_GO=1.26.11", "db", "1.26.11"},
		"a proxy that lags":       {daysAgo(3), "NEWEST_GO=1.26.9", "db", ""},
		"a machine without proxy": {daysAgo(3), "NEWEST_GO= LATEST_GO=", "db", "proxy"},
		"the latest Go":           {daysAgo(3), "LATEST_GO=1.26.10", "db", ""},
		"an unsupported Go":       {daysAgo(3), "LATEST_GO=1.28.0", "db", "no security fixes"},
		"unknown support":         {daysAgo(3), "LATEST_GO=", "db", "still supported"},
	} {
		c := newVulnClone(t, test.updated)
		out, scanned, err := c.vuln(test.variables, "--strict "+test.database)
		if fit := test.warning == ""; (err == nil) != fit || scanned != fit {
			t.Errorf("%s, strict: scanned %t, %v:\n%s", name, scanned, err, out)
		}
		out, scanned, err = c.vuln(test.variables, "--release "+test.database)
		if err != nil || !scanned || strings.Contains(out, "warning") != (test.warning != "") || !strings.Contains(out, test.warning) {
			t.Errorf("%s: scanned %t, %v:\n%s", name, scanned, err, out)
		}
	}
}

func TestOnlyAStrictScanNeedsADatabase(t *testing.T) {
	c := newVulnClone(t, "")
	if out, _, err := c.vuln("", "--strict"); err == nil {
		t.Errorf("a strict scan passes without a database:\n%s", out)
	}
	for _, mode := range []string{"", "--release"} {
		if out, scanned, err := c.vuln("", mode); err != nil || scanned || !strings.Contains(out, "vuln skipped=1") {
			t.Errorf("%q: scanned %t, %v:\n%s", mode, scanned, err, out)
		}
	}
	c.mustRun("test ! -e other-command") // The script looks for no third source.
}

func TestAFindingFailsEveryScan(t *testing.T) {
	c := newVulnClone(t, daysAgo(3))
	for _, mode := range []string{"", "--release", "--strict"} {
		if out, scanned, err := c.vuln("FINDING=3", mode+" db"); err == nil || !scanned {
			t.Errorf("%q: scanned %t, %v:\n%s", mode, scanned, err, out)
		}
	}
}

func TestFormsOfAnOfflineDatabase(t *testing.T) {
	c := newVulnClone(t, daysAgo(3))
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	if err := errors.Join(w.AddFS(os.DirFS(filepath.Join(c.dir, "db"))), w.Close()); err != nil {
		t.Fatal(err)
	}
	c.write("vulndb.zip", archive.String())
	c.write("cut.zip", archive.String()[:archive.Len()/2])
	c.write("page.zip", "<html>Access denied</html>")
	c.mustRun("tar -czf db.tgz -C db index && tar -czf wrapped.tgz db && cp -r db 'my db' && tar -czf other.tgz bin")
	for database, valid := range map[string]bool{
		"vulndb.zip": true, "db.tgz": true, "wrapped.tgz": true, "db/": true, "'my db'": true,
		"cut.zip": false, "page.zip": false, "other.tgz": false, "bin": false, "absent": false,
	} {
		if out, scanned, err := c.vuln("", "--release "+database); (err == nil) != valid || scanned != valid {
			t.Errorf("%s: scanned %t, %v:\n%s", database, scanned, err, out)
		}
	}
	if out, scanned, err := c.vuln("VULNDB_MAX_AGE_DAYS=30d", "--strict db"); err == nil || scanned {
		t.Errorf("a limit that is not a number: scanned %t, %v:\n%s", scanned, err, out)
	}
}
