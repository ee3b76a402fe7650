package backups

import (
	"fmt"
	"io"
	"strings"

	"rpp-node/cluster/node/backup"
)

// Findings is the part of a command's result that says what is wrong with a backup.
type Findings struct {
	Damage  []damage      `json:"damage,omitempty"`
	Missing []missingFile `json:"files_missing,omitempty"`
}

type damage struct {
	Offset  int64  `json:"offset"`
	Problem string `json:"problem"`
}

// missingFile is a proof or a circuit's file of which a backup has no intact copy.
type missingFile struct {
	Digest    string   `json:"digest"`
	Jobs      []string `json:"jobs,omitempty"`
	Circuits  []string `json:"circuits,omitempty"`  // as TENANT/FINGERPRINT
	Histories []string `json:"histories,omitempty"` // whose head the file is, as TENANT/NAME
}

// FindingsOf returns the findings of a check.
func FindingsOf(r *backup.Report) Findings {
	f := Findings{Missing: missingFiles(r.Missing)}
	for _, d := range r.Damage {
		f.Damage = append(f.Damage, damage(d))
	}
	return f
}

func missingFiles(items []*backup.Item) (files []missingFile) {
	for _, item := range items {
		m := missingFile{Digest: item.Digest.String()}
		for _, job := range item.Jobs {
			m.Jobs = append(m.Jobs, job.String())
		}
		for _, c := range item.Circuits {
			m.Circuits = append(m.Circuits, c.Tenant+"/"+c.Fingerprint.String())
		}
		for _, h := range item.Heads {
			m.Histories = append(m.Histories, h.Tenant+"/"+h.Name)
		}
		files = append(files, m)
	}
	return files
}

// Warn prints a warning for each finding.
func (f *Findings) Warn(w io.Writer) {
	for _, d := range f.Damage {
		fmt.Fprintf(w, "warning: the backup is damaged at offset %d: %s\n", d.Offset, d.Problem)
	}
	why := "is damaged or missing"
	if len(f.Damage) == 0 {
		why = "is not in the backup"
	}
	for _, m := range f.Missing {
		if len(m.Jobs) > 0 {
			fmt.Fprintf(w, "warning: the proof of job %s %s\n", strings.Join(m.Jobs, ", "), why)
		}
		for _, circuit := range m.Circuits {
			fmt.Fprintf(w, "warning: a file of circuit %q %s; its tenant can register the circuit again\n", circuit, why)
		}
		for _, history := range m.Histories {
			fmt.Fprintf(w, "warning: the head of history %q %s, so this backup cannot restore that history\n", history, why)
		}
	}
}
