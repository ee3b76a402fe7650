package main

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"rpp-node/cluster/health"
)

// printHealth prints a level with its findings, and then the cluster's if a voter has added them.
func printHealth(w io.Writer, h health.Health) error {
	_, err := fmt.Fprintln(w, h.Level)
	err = errors.Join(err, printFindings(w, h.Reasons, h.Findings))
	if c := h.Cluster; c != nil && err == nil {
		err = errors.Join(say(w, 0, "the cluster is %s", c.Level), printFindings(w, c.Reasons, c.Findings))
	}
	return err
}

// printFindings prints each finding with its time and its remedy, and then the reasons that have
// no finding, which are all that an older release sends.
func printFindings(w io.Writer, reasons []string, findings []health.Finding) (err error) {
	for _, f := range findings {
		reason := f.Reason
		if f.Level == health.Healthy {
			reason = "note: " + reason
		}
		err = errors.Join(err, say(w, 2, "%s", reason), say(w, 4, "since %s; %s", clock(f.Since), f.Remedy))
	}
	for _, r := range reasons {
		if !slices.ContainsFunc(findings, func(f health.Finding) bool { return f.Reason == r }) {
			err = errors.Join(err, say(w, 2, "%s", r))
		}
	}
	return err
}
