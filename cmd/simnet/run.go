package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/simnet/internal/harness"
	"rpp-node/cmd/simnet/internal/scenario"
)

// runCmd runs a scenario.
type runCmd struct {
	File      string   `arg:"" optional:"" name:"scenario" help:"Scenario file, in JSON (with any file extension) or YAML." type:"path"`
	Scenario  string   `name:"scenario" help:"Scenario file, as an alternative to the argument." placeholder:"FILE" type:"path"`
	Artifacts string   `name:"artifacts-dir" help:"Directory for summaries and logs. Default: the directory set in the scenario, or else artifacts/simnet/NAME." placeholder:"DIR" type:"path"`
	Data      string   `help:"Directory with a validator's identity, to test the running cluster that it belongs to. Default: start a new cluster." placeholder:"DIR" type:"path"`
	API       []string `name:"api" help:"With --data: API addresses of the nodes to call. Default: the addresses stored in the identity directory." placeholder:"HOST:PORT,..." env:"RPP_API"`
	Anyway    bool     `name:"allow-insufficient-resources" help:"Run even if this machine has fewer CPUs or less memory than the scenario requires."`
	overwrite.Flag
}

func (c *runCmd) Help() string {
	return "Examples:\n" +
		"  simnet run cmd/simnet/scenarios/consensus_quorum_stress.ron --allow-insufficient-resources\n" +
		"  simnet --scenario stress.yaml --data me --api 10.0.0.7:7400"
}

func (c *runCmd) Run(e *env) error {
	s, err := c.read()
	if err != nil {
		return usageError{err}
	}
	if c.Data != "" && !harness.Elsewhere(s.Operation.Kind) {
		return usageError{fmt.Errorf("--data: %s works only on a cluster that simnet starts itself; omit the flag", s.Operation.Kind)}
	}
	lacking := missing(s.Resources)
	if len(lacking) > 0 && !c.Anyway {
		return usageError{fmt.Errorf("%s: %s; use a larger machine, or pass --allow-insufficient-resources", s.Name, sentence(lacking))}
	}
	artifacts := c.Artifacts
	if artifacts == "" {
		artifacts = s.ArtifactsDir
	}
	if artifacts == "" {
		artifacts = filepath.Join("artifacts", "simnet", s.Slug())
	}
	if err := os.MkdirAll(artifacts, 0o755); err != nil {
		return usageError{err}
	}
	notes := terminal.NewNotes(e.err)
	r := &harness.Run{
		Scenario: s, Artifacts: artifacts, Data: c.Data, API: c.API, Device: openDevice, Revision: revision(), Lacking: lacking, Say: notes.Say,
	}
	files := overwrite.Files{Inputs: overwrite.List("the scenario", c.File, c.Scenario), Outputs: r.Outputs()}
	if err := files.Check(); err != nil {
		return usageError{err}
	}
	for _, out := range files.Outputs {
		if err := c.CheckExisting(out); err != nil {
			return usageError{err}
		}
	}
	ctx, stop := interruptible()
	defer stop()
	path, err := r.Do(ctx)
	notes.Clear()
	if err != nil {
		return err
	}
	return report(e, path, defaultLimits)
}

func (c *runCmd) read() (*scenario.Scenario, error) {
	name := c.File
	switch {
	case name == "":
		name = c.Scenario
	case c.Scenario != "":
		return nil, errors.New("--scenario: a scenario is already given as an argument; specify only one")
	}
	if name == "" {
		return nil, errors.New("specify a scenario file; cmd/simnet/scenarios contains examples")
	}
	b, err := readFile(name, scenario.MaxBytes)
	if err != nil {
		return nil, err
	}
	s, err := scenario.Read(b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return s, nil
}
