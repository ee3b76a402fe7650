package main

import (
	"cmp"
	"fmt"
	"html"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/platform/testenv"
)

// builtSite is the folder that 'make site' writes.
const builtSite = "../../../artifacts/site"

// TestSiteGate checks the site that 'make site' has built. Chromium opens it from files, and can resolve no host name.
func TestSiteGate(t *testing.T) {
	testenv.Gate(t, "gate-site")
	pages, links := checkLinks(t, os.DirFS(builtSite))
	chromium, err := exec.LookPath(cmp.Or(os.Getenv("CHROMIUM"), "chromium"))
	if err != nil {
		testenv.SkipMissing(t, "chromium is not installed, and CHROMIUM names no browser")
	}
	searches := []struct {
		query, want string
		within      int // the number of results among which the wanted section must be
	}{
		{"replace a voter", "docs/operate/operating.html#replace-a-voter", 1},
		{"C309-storage-quota", "docs/errors.html", 5},
		{"E237", "docs/errors.html", 5},
		{"store.keep_audit", "docs/configuration.html#settings", 5},
		{"health.verifier_latency_budget", "docs/configuration.html#settings", 1},
		{"pool_worker_timeout", "docs/configuration.html#settings", 1},
	}
	for _, s := range searches {
		results := search(t, chromium, s.query)
		first := results[:min(s.within, len(results))]
		if !slices.ContainsFunc(first, func(result string) bool { return strings.HasPrefix(result, s.want) }) {
			t.Errorf("the search for %q finds %v, want %s among the first %d", s.query, results, s.want, s.within)
		}
	}
	fmt.Printf("site pages=%d links=%d searches=%d\n", pages, links, len(searches))
}

var (
	reference    = regexp.MustCompile(`<(\w+)\b[^<>]*? (?:href|src)="([^"]*)"`)
	searchResult = regexp.MustCompile(`<li><a href="([^"?]*)\?highlight=[^"#]*(#[^"]*)?"`)
)

// checkLinks checks that each link leads to a file and an anchor of the site, and that no page loads anything from elsewhere.
func checkLinks(t *testing.T, site fs.FS) (pages, links int) {
	files := map[string]string{}
	err := fs.WalkDir(site, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := fs.ReadFile(site, name)
		files[name] = string(content)
		return err
	})
	if err != nil {
		t.Fatalf("run 'make site' first: %v", err)
	}
	for name, page := range files {
		if path.Ext(name) != ".html" || name == "404.html" { // only a web server shows that page
			continue
		}
		pages++
		for _, m := range reference.FindAllStringSubmatch(page, -1) {
			links++
			link, err := url.Parse(html.UnescapeString(m[2]))
			if err != nil || link.Host != "" {
				if err != nil || m[1] != "a" {
					t.Errorf("%s needs %s", name, m[2])
				}
				continue
			}
			target := name
			if link.Path != "" {
				target = path.Join(path.Dir(name), link.Path)
			}
			content, exists := files[target]
			if !exists || link.Fragment != "" && !strings.Contains(content, ` id="`+link.Fragment+`"`) {
				t.Errorf("%s links to %s, which the site lacks", name, m[2])
			}
		}
	}
	return pages, links
}

// search returns the sections that the site's search finds, with the best match first.
func search(t *testing.T, chromium, query string) (results []string) {
	start, err := filepath.Abs(filepath.Join(builtSite, "index.html"))
	if err != nil {
		t.Fatal(err)
	}
	address := url.URL{Scheme: "file", Path: start, RawQuery: "search=" + url.PathEscape(query)}
	page, err := testenv.Command(t, chromium, "--headless", "--no-sandbox", "--disable-gpu", "--user-data-dir="+t.TempDir(),
		"--host-resolver-rules=MAP * ~NOTFOUND", "--virtual-time-budget=60000", "--dump-dom", address.String()).Output()
	if err != nil {
		t.Fatalf("chromium: %v", err)
	}
	for _, m := range searchResult.FindAllStringSubmatch(string(page), -1) {
		results = append(results, m[1]+m[2])
	}
	return results
}
