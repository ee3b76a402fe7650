package remote

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"rpp-node/cluster/monitor/health"
	"rpp-node/cmd/rpp-node/internal/output"
)

// PrintHealth prints a level with its findings, and then the cluster's if a voter has added them.
func PrintHealth(w io.Writer, h health.Health) error {
	_, err := fmt.Fprintln(w, h.Level)
	err = errors.Join(err, PrintFindings(w, h.Reasons, h.Findings))
	if c := h.Cluster; c != nil && err == nil {
		err = errors.Join(output.Line(w, 0, "the cluster is %s", c.Level), PrintFindings(w, c.Reasons, c.Findings))
	}
	return err
}

// PrintFindings prints each finding with its time and its remedy, and then the reasons that have
// no finding.
func PrintFindings(w io.Writer, reasons []string, findings []health.Finding) (err error) {
	for _, f := range findings {
		reason := f.Reason
		if f.Level == health.Healthy {
			reason = "note: " + reason
		}
		err = errors.Join(err, output.Line(w, 2, "%s", reason), output.Line(w, 4, "since %s; %s", output.Timestamp(f.Since), f.Remedy))
	}
	for _, r := range reasons {
		if !slices.ContainsFunc(findings, func(f health.Finding) bool { return f.Reason == r }) {
			err = errors.Join(err, output.Line(w, 2, "%s", r))
		}
	}
	return err
}
