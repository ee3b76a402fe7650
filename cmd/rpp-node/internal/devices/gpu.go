package devices

import (
	"fmt"

	"rpp-node/cmd/internal/gpus"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu"
)

// GPUCmd looks at the GPUs of this machine.
type GPUCmd struct {
	List  gpuListCmd  `cmd:"" help:"List the GPUs of this machine, or say why there is none."`
	Check gpuCheckCmd `cmd:"" help:"Have a GPU do every step of small proofs beside the processor."`
}

type gpuListCmd struct {
	JSON bool `help:"Print as JSON."`
}

type gpuList struct {
	Devices []gpu.Info `json:"devices"`
	Reason  string     `json:"reason,omitempty"`
}

func (c *gpuListCmd) Help() string { return "Example:\n  rpp-node gpu list" }

func (c *gpuListCmd) Run(e *cli.Env) error {
	found, none := gpu.List()
	r := gpuList{Devices: append([]gpu.Info{}, found...)}
	if none != nil {
		r.Reason = none.Error()
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	} else if none != nil {
		_, err := fmt.Fprintln(e.Out, r.Reason)
		return err
	}
	t := output.NewTable(e.Out, "NAME", "MEMORY", "ECC", "MODEL")
	for _, i := range found {
		if i.Emulated {
			i.Model += " (runs on the processor: for tests)"
		}
		t.Row(i.Name, output.Bytes(uint64(i.MemoryBytes)), i.ECC, i.Model)
	}
	return t.Flush()
}

type gpuCheckCmd struct {
	Name string `arg:"" help:"As 'gpu list' shows it."`
	JSON bool   `help:"Print as JSON."`
}

func (c *gpuCheckCmd) Help() string {
	return "A worker does the same before it uses a GPU. Exit code 1 says that a result differs.\n\nExample:\n  rpp-node gpu check cuda:0"
}

func (c *gpuCheckCmd) Run(e *cli.Env) error {
	d, err := gpus.Open(c.Name)
	if err != nil {
		return err
	}
	defer d.Close()
	if !c.JSON {
		fmt.Fprintf(e.Err, "checking %s; the first time its kernels are compiled, which may take a minute\n", d.Name)
	}
	if err := d.Check(field.KoalaBear); err != nil {
		return err
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &d.Info)
	}
	_, err = fmt.Fprintf(e.Out, "%s: %d tasks, each with the processor's result\n", d.Name, d.Usage().Tasks)
	return err
}
