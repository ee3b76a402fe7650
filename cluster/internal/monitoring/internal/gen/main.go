// Command gen writes the alert rules and dashboards of package monitoring to the files that users
// install. 'go generate' runs it in the folder of that package.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"rpp-node/cluster/internal/monitoring"
)

func main() {
	if err := generate("../../.."); err != nil {
		panic(err)
	}
}

// generate writes all files below the root of the project.
func generate(root string) error {
	rules := monitoring.RuleFile(monitoring.Alerts(1))
	if err := os.WriteFile(filepath.Join(root, "deploy", "prometheus", "alerts.yml"), rules, 0o644); err != nil {
		return err
	}
	for _, b := range monitoring.Boards() {
		d, err := board(b)
		if err != nil {
			return fmt.Errorf("%s: %w", b.File, err)
		}
		text, err := json.MarshalIndent(d, "", "  ")
		if err != nil {
			return fmt.Errorf("%s: %w", b.File, err)
		}
		file := filepath.Join(root, "docs", "dashboards", b.File+".json")
		if err := os.WriteFile(file, append(text, '\n'), 0o644); err != nil {
			return err
		}
	}
	return nil
}
