package pipe

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"

	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/fileio"
)

// RunProfiled also takes the files of the profiles from the environment, because the crate writes the command line.
func (c *Cmd) RunProfiled(e *cli.Env, run func() error) error {
	c.CPUProfile = cmp.Or(c.CPUProfile, c.profileFile(e, "RPP_CPUPROFILE"))
	c.MemProfile = cmp.Or(c.MemProfile, c.profileFile(e, "RPP_MEMPROFILE"))
	if c.MemProfile != "" && c.MemProfile == c.CPUProfile {
		fmt.Fprintln(e.Err, "rpp-node: warning: both profiles name the same file, so only the CPU profile is written")
		c.MemProfile = ""
	}
	return c.ProfileFlags.RunProfiled(e, run)
}

// profileFile returns the file that a variable names, with the process ID in place of %p, or "" for no file. A wrong
// value is only a warning, because without an engine the crate would fall back to Plonky3.
func (c *Cmd) profileFile(e *cli.Env, variable string) string {
	name := strings.ReplaceAll(os.Getenv(variable), "%p", strconv.Itoa(os.Getpid()))
	if on, isSwitch := cli.Switch(name); name == "" || isSwitch && !on {
		return ""
	}
	out := overwrite.File{Role: "the profile", Path: name, Kind: fileio.Kinds["profile"]}
	if err := cmp.Or(fileio.CheckOutput(name), c.CheckExisting(out)); err != nil {
		fmt.Fprintf(e.Err, "rpp-node: warning: %s is ignored: %v\n", variable, err)
		return ""
	}
	return name
}
