package buildinfo

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// readSource reads a file by its path from the root of the repository.
func readSource(t *testing.T, name string) string {
	t.Helper()
	b, err := os.ReadFile("../../../../" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func parseVersion(t *testing.T, text string) []int {
	t.Helper()
	v := make([]int, 3)
	if _, err := fmt.Sscanf(text, "%d.%d.%d", &v[0], &v[1], &v[2]); err != nil {
		t.Fatalf("%q is not a version number: %v", text, err)
	}
	return v
}

func TestVersionIsHigherThanEveryRelease(t *testing.T) {
	_, section, _ := strings.Cut(readSource(t, "docs/reference/compatibility.md"), "\n## Releases\n")
	section, _, _ = strings.Cut(section, "\n## ")
	releases := regexp.MustCompile("(?m)^- `(\\w+)`(?:: version )?(.*)$").FindAllStringSubmatch(section, -1)
	if len(releases) == 0 {
		t.Fatal("docs/reference/compatibility.md lists no release")
	}
	for _, r := range releases {
		if slices.Compare(parseVersion(t, Version), parseVersion(t, r[2])) <= 0 {
			t.Errorf("release %s has version %s, so this program needs a higher number than %s", r[1], r[2], Version)
		}
	}
}

func TestOtherFilesNameTheVersion(t *testing.T) {
	for name, want := range map[string]string{
		"prover/rust/Cargo.toml":                          "name = \"rpp-p3\"\nversion = \"" + Version + `"`,
		"prover/rust/Cargo.lock":                          "name = \"rpp-p3\"\nversion = \"" + Version + `"`,
		"deploy/kubernetes/kustomization.yaml":            "newTag: " + Version,
		"deploy/kubernetes/monitoring/kustomization.yaml": "newTag: " + Version,
	} {
		if !strings.Contains(readSource(t, name), want) {
			t.Errorf("%s lacks %q", name, want)
		}
	}
}
