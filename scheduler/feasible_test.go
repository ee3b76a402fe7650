package scheduler

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// describe lists the purposes to which a rule applies, as the manual does.
func (r *rule) describe() string {
	var applied, waived []string
	for i, name := range strings.Fields("capacity later queue grant steal hedge reserve pre-empt displace gather participate join rescue") {
		if r.exemptPurposes&(1<<i) == 0 {
			applied = append(applied, name)
		} else {
			waived = append(waived, name)
		}
	}
	switch {
	case waived == nil:
		return "all"
	case len(waived) < len(applied):
		return "all but " + strings.Join(waived, ", ")
	}
	return strings.Join(applied, ", ")
}

func TestManualHasEveryRule(t *testing.T) {
	page, err := os.ReadFile("../docs/internals/scheduling.md")
	if err != nil {
		t.Fatal(err)
	}
	if len(rules) > 64 {
		t.Errorf("a filter has no space for %d rules", len(rules))
	}
	for _, r := range rules {
		if !regexp.MustCompile(`(?m)^\| ` + regexp.QuoteMeta(r.name) + ` \|.*\| ` + r.describe() + ` \|$`).Match(page) {
			t.Errorf("the manual has no row for the rule %q with the purposes %q", r.name, r.describe())
		}
	}
}
