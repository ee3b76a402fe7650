package main

import (
	"reflect"
	"testing"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/pipe"
)

// The line that skips the parser gets what the parser would have made of it.
func TestPlainPipeNeedsNoParser(t *testing.T) {
	for _, name := range pipeVariables {
		t.Setenv(name, "")
	}
	cli.NormaliseVariables()
	c, ctx := parseLine(t, "pipe")
	if !isPlainPipe([]string{"pipe"}) || c.globalFlags != defaultFlags || !reflect.DeepEqual(c.Pipe, pipe.Cmd{}) {
		t.Errorf("the parser gives %+v and %+v", c.globalFlags, c.Pipe)
	}
	if isPlainPipe([]string{"pipe", "--as", "me"}) {
		t.Error("a flag is ignored")
	}
	for _, f := range ctx.Flags() {
		for _, name := range f.Envs {
			t.Setenv(name, "1")
			if isPlainPipe([]string{"pipe"}) {
				t.Errorf("%s is ignored", name)
			}
			t.Setenv(name, "")
		}
	}
}
