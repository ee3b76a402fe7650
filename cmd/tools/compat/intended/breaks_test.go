package intended

import (
	"os"
	"strings"
	"testing"
)

func TestChangelogNamesEveryBreak(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	_, newest, _ := strings.Cut(string(page), "\n## ")
	newest, _, _ = strings.Cut(newest, "\n## ")
	newest = strings.Join(strings.Fields(newest), " ")
	for _, c := range changes {
		if c.changelog == "" || !strings.Contains(newest, c.changelog) {
			t.Errorf("the newest section of the changelog does not name the break %q", c.changelog)
		}
	}
}

func TestOtherBreaksAreNotIntended(t *testing.T) {
	for _, difference := range []string{"", "command verify", "output: verifyCmd.status text is gone"} {
		if Break(difference) {
			t.Errorf("the list covers %q", difference)
		}
	}
}
