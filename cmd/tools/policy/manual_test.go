package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const repository = "../../.."

func readPage(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(repository, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// columnValues returns the numbers in the named columns of the first table below a heading.
func columnValues(t *testing.T, page, heading string, columns ...string) (values []float64) {
	t.Helper()
	_, section, _ := strings.Cut(page, "# "+heading+"\n")
	_, table, _ := strings.Cut(section, "\n\n|")
	table, _, _ = strings.Cut(table, "\n\n")
	rows := strings.Split("|"+table, "\n")
	if len(rows) < 3 {
		t.Fatalf("there is no table below the heading %q", heading)
	}
	for _, column := range columns {
		at := slices.Index(strings.Split(rows[0], "|"), " "+column+" ")
		if at < 0 {
			t.Fatalf("the table below %q has no column %q", heading, column)
		}
		for _, row := range rows[2:] {
			value, err := strconv.ParseFloat(strings.TrimSpace(strings.Split(row, "|")[at]), 64)
			if err != nil {
				t.Fatalf("%s, column %s: %v", heading, column, err)
			}
			values = append(values, value)
		}
	}
	return values
}

// Each range of ratios in the README is the minimum and the maximum of a table in docs/performance.md.
func TestReadmeRatiosMatchTheMeasurements(t *testing.T) {
	readme := strings.Join(strings.Fields(readPage(t, "README.md")), " ")
	page := readPage(t, "docs/performance.md")
	hashes := []string{"Poseidon2 24", "Poseidon2 16", "Keccak lanes", "Keccak bytes"}
	for _, c := range []struct {
		sentence, heading string
		columns           []string
	}{
		{"With AVX-512, proving takes %.2f to %.2f of", "Against Plonky3", []string{"AVX-512 ratio"}},
		{"With AVX2, proving takes %.2f to %.2f of", "Against Plonky3", []string{"AVX2 ratio"}},
		{"the Rust crate takes %.2f to %.2f of the tuned prover's time", "Tuned build", hashes},
		{"%.2f to %.2f of the time of Plonky3's default build", "Default build", hashes},
	} {
		values := columnValues(t, page, c.heading, c.columns...)
		if want := fmt.Sprintf(c.sentence, slices.Min(values), slices.Max(values)); !strings.Contains(readme, want) {
			t.Errorf("README.md must say %q, to agree with the table below %q", want, c.heading)
		}
	}
}
