package main

import (
	"fmt"
	"runtime"

	"rpp-node/cmd/rpp-node/internal/buildinfo"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/gpu"
	"rpp-node/prover/key"
	"rpp-node/prover/platform/kernels"
)

// versionCmd says what this binary is.
type versionCmd struct {
	JSON bool `help:"Print as JSON."`
}

type versionResult struct {
	Version      string   `json:"version"`
	Revision     string   `json:"revision"`
	Go           string   `json:"go"`
	Platform     string   `json:"platform"`
	Backends     []string `json:"backends"`
	Features     []string `json:"features"`
	Devices      []string `json:"devices"`
	Device       string   `json:"device"`
	ProofVersion int      `json:"proof_version"`
	Upstream     string   `json:"upstream_commit"`
	GPU          bool     `json:"gpu"` // it can load drivers, and needs glibc
}

func (c *versionCmd) Help() string {
	return "Example:\n  rpp-node version --json"
}

func (c *versionCmd) Run(e *cli.Env) error {
	features, backends := buildinfo.Features(buildinfo.Tags())
	r := versionResult{
		Version: buildinfo.Version, Revision: buildinfo.Revision(), Go: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH,
		Backends: backends, Features: features, Devices: cli.CPUNames(), Device: device.CPUName(kernels.Active()),
		ProofVersion: key.ProofVersion, Upstream: buildinfo.UpstreamCommit, GPU: gpu.Built,
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	kind := "nogpu"
	if r.GPU {
		kind = "dynamic: loads GPU drivers"
	}
	_, err := fmt.Fprintf(e.Out, "rpp-node %s (%s, %s, %s, %s), proofs as Plonky3 %.8s, on %s\n", r.Version, r.Revision, r.Go, r.Platform, kind, r.Upstream, r.Device)
	return err
}
