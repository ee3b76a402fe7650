package scenario

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"
)

// Every scenario beside the command can be run.
func TestShippedScenarios(t *testing.T) {
	files, err := filepath.Glob("../../scenarios/*")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, name := range files {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := Read(b); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

const small = `{
	"name": "small", // a comment
	/* another
	   one */
	"consensus": {"runs": 2, "validators": 8, "witness_commitments": 8, "seed": 18446744073709551615,
		"tamper": {"vrf": false, "every_n": 3,},},
}`

func TestReadForms(t *testing.T) {
	yaml := "name: small\nconsensus:\n  runs: 2\n  validators: 8\n  witness_commitments: 8\n  seed: 18446744073709551615\n  tamper: {vrf: false, every_n: 3}\n"
	wide := []byte{0xff, 0xfe}
	for _, u := range utf16.Encode([]rune(small)) {
		wide = append(wide, byte(u), byte(u>>8))
	}
	for name, text := range map[string]string{
		"JSON": small, "CRLF": strings.ReplaceAll(small, "\n", "\r\n"), "BOM": "\ufeff" + small, "UTF-16": string(wide), "YAML": yaml,
	} {
		s, err := Read([]byte(text))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		c := s.Consensus
		if s.Name != "small" || c.Runs != 2 || c.Seed != 1<<64-1 || c.Tamper != (Tamper{false, true, 3}) || c.SecurityBits != 100 {
			t.Errorf("%s: %+v", name, s)
		}
	}
}

func TestReadNamesWhatIsWrong(t *testing.T) {
	for text, want := range map[string]string{
		"":                                       "empty",
		"{}":                                     "name",
		`{"name": "a", "consensus": {"run": 3}}`: `"run"`,
		`{"name": "a", "Consensus": {}}`:         `"Consensus"`,
		`{"name": "a", "name": "b"}`:             "already",
		`{"name": "a"} {"name": "b"}`:            "",
		`{"name": "a", "consensus": {"runs": "x"}}`:                    "whole number",
		`{"name": "a", "consensus": {"runs": 0}}`:                      "consensus.runs",
		`{"name": "a", "consensus": {"validators": 129}}`:              "consensus.validators",
		`{"name": "a", "consensus": {"validators": 3}}`:                "consensus.validators",
		`{"name": "a", "consensus": {"witness_commitments": 257}}`:     "consensus.witness_commitments",
		`{"name": "a", "consensus": {"tamper": {"every_n": 0}}}`:       "every_n",
		`{"name": "a", "consensus": {"summary_path": "../../x.json"}}`: "summary_path",
		`{"name": "a", "nodes": [{"label": "n"}]}`:                     "nodes",
		`{"name": "a", "p2p": {"mode": "x"}}`:                          "p2p",
		`{"name": "a", "env": {"RUST_LOG": "loud"}}`:                   "RUST_LOG",
		`{"name": "a", "operation": {"kind": "dance"}}`:                "operation.kind",
		`{"name": "a", "resources": {"memory_gb": .nan}}`:              "memory_gb",
		`(name: "a")`: "",
	} {
		if _, err := Read([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want a word about %s", text, err, want)
		}
	}
}

func TestLogLevel(t *testing.T) {
	for value, want := range map[string]slog.Level{
		"info": slog.LevelInfo, "warn,rpp=trace": slog.LevelWarn, "rpp=debug": slog.LevelError, "OFF": levelOff, "": slog.LevelError,
	} {
		s := Scenario{Env: map[string]string{"RUST_LOG": value}}
		if got, err := s.LogLevel(); err != nil || got != want {
			t.Errorf("%q: %v, %v, want %v", value, got, err, want)
		}
	}
}

func TestAttempts(t *testing.T) {
	for _, c := range []struct {
		tamper     Tamper
		runs, want int
	}{{Tamper{true, true, 8}, 120, 15}, {Tamper{true, false, 8}, 121, 16}, {Tamper{false, false, 8}, 120, 0}} {
		n := 0
		for run := range c.runs {
			if c.tamper.At(run) {
				n++
			}
		}
		if got := c.tamper.Attempts(c.runs); got != c.want || n != c.want {
			t.Errorf("%+v: %d attempts, %d made, want %d", c, got, n, c.want)
		}
	}
}
