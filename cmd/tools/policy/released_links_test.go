package main

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

// releasedLinks are the pages and sections that the alerts, dashboards, messages, help texts, deployment files and
// crate of the last release name. Those files stay in use during an upgrade.
var releasedLinks = []string{
	"docs/chain/simnet.md",
	"docs/cli.md",
	"docs/configuration.md",
	"docs/errors.md",
	"docs/formats/definition.md",
	"docs/formats/handle.md",
	"docs/formats/pipe.md",
	"docs/formats/simnet-summary.md",
	"docs/keys-manifest.json",
	"docs/operate/capacity.md",
	"docs/operate/gpu.md",
	"docs/operate/install.md#build-without-internet-access",
	"docs/operate/kubernetes.md",
	"docs/operate/monitoring.md",
	"docs/operate/pools.md",
	"docs/reference/circuit-checks.md",
	"docs/reference/environment.md#the-rust-crate",
	"docs/reference/machines.md",
	"docs/reference/planner.md",
	"docs/reference/rust-crate.md#building",
	"docs/reference/rust-crate.md#supported-configurations",
	"docs/reference/rust-crate.md#weaknesses",
	"docs/reference/rust-names.md",
	"docs/runbook.md",
	"docs/runbook.md#a-backup-is-overdue",
	"docs/runbook.md#a-certificate-ends",
	"docs/runbook.md#a-device-is-quarantined",
	"docs/runbook.md#a-disk-fills",
	"docs/runbook.md#a-gpu-is-failing",
	"docs/runbook.md#a-job-needs-more-workers",
	"docs/runbook.md#a-node-is-unreachable",
	"docs/runbook.md#files-are-lost",
	"docs/runbook.md#jobs-wait",
	"docs/runbook.md#keys-are-missing",
	"docs/runbook.md#latency-spike",
	"docs/runbook.md#proofs-will-be-deleted-early",
	"docs/runbook.md#prover-failures",
	"docs/runbook.md#tamper-acceptance",
	"docs/runbook.md#the-cluster-is-degraded",
	"docs/runbook.md#the-cluster-refuses-jobs",
	"docs/runbook.md#the-verifiers-disagree",
	"docs/runbook.md#voters-are-missing",
	"docs/use/cluster-jobs.md#from-a-rust-program",
	"docs/use/heavy-circuit.md",
	"docs/use/rust.md",
	"docs/use/rust.md#how-local-mode-works",
	"docs/use/rust.md#preprocessed-columns",
	"docs/use/rust.md#setting-up",
	"docs/use/rust.md#what-falls-back",
	"docs/use/rust.md#your-own-types",
	"docs/use/zero-knowledge.md",
}

var (
	codeBlock   = regexp.MustCompile("(?ms)^```.*?^```$")
	headingLine = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInAnchor = regexp.MustCompile(`[^\pL\pN_ -]`)
	localLink   = regexp.MustCompile(`\]\(([^):#\s]*)(?:#([^)\s]+))?\)`)
)

// anchors returns the anchors that GitHub gives to the headings of a page.
func anchors(page string) map[string]bool {
	found := map[string]bool{}
	for _, heading := range headingLine.FindAllStringSubmatch(codeBlock.ReplaceAllString(page, ""), -1) {
		base := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(heading[1]), ""), " ", "-")
		anchor := base
		for repeat := 1; found[anchor]; repeat++ {
			anchor = fmt.Sprintf("%s-%d", base, repeat)
		}
		found[anchor] = true
	}
	return found
}

func TestLinksOfTheLastReleaseWork(t *testing.T) {
	for _, link := range releasedLinks {
		file, anchor, _ := strings.Cut(link, "#")
		if page := readPage(t, file); anchor != "" && !anchors(page)[anchor] {
			t.Errorf("the last release links to %s, but the page has no such heading", link)
		}
	}
}

// manualPages returns the pages below docs, and the READMEs that belong to the manual.
func manualPages(t *testing.T) []string {
	t.Helper()
	pages := []string{"README.md", "prover/README.md", "prover/gpu/README.md", "prover/rust/README.md", "cluster/test/README.md"}
	err := fs.WalkDir(os.DirFS(repository), "docs", func(name string, _ fs.DirEntry, err error) error {
		if path.Ext(name) == ".md" {
			pages = append(pages, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return pages
}

// Every link to a section names a heading that exists.
func TestLinksLeadToTheirSections(t *testing.T) {
	sections := map[string]map[string]bool{}
	for _, name := range manualPages(t) {
		for _, link := range localLink.FindAllStringSubmatch(codeBlock.ReplaceAllString(readPage(t, name), ""), -1) {
			target, anchor := name, link[2]
			if link[1] != "" {
				target = path.Join(path.Dir(name), link[1])
			}
			if path.Ext(target) != ".md" {
				continue
			}
			if sections[target] == nil {
				sections[target] = anchors(readPage(t, target))
			}
			if anchor != "" && !sections[target][anchor] {
				t.Errorf("%s links to %s#%s, but the page has no such heading", name, target, anchor)
			}
		}
	}
}
