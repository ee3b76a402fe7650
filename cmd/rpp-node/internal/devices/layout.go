package devices

import (
	"context"
	"fmt"
	"log/slog"

	"rpp-node/cluster/config"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/child"
	"rpp-node/cmd/internal/gpus"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/prover/gpu"
)

const (
	// By default a GPU has up to defaultSlotsMax slots, of which each has at least slotThreads of its threads and accepts
	// jobs of slotBytes. That is enough for the default variant of every family.
	defaultSlotsMax = 4
	slotThreads     = 2
	slotBytes       = 1 << 30
	// slotBytesMin is what a slot must accept even if the number of slots is configured.
	slotBytesMin = 64 << 20
)

// Layout lists the devices of a node in the order of their numbers: the CPU devices, the first slot of each GPU, and then
// the further slots. So the number of slots never changes the hardware behind the first names.
//
// A slot is a process that makes one proof at a time. The GPU runs the kernels of one slot while the others work on the
// CPU. Every slot may use all threads of its GPU's share, so that a proof on an idle GPU takes no longer for it.
type Layout struct {
	node    string
	kernels string // of the CPU
	share   Share
	slots   []slot
	wanted  Share // before the limits of the shell lowered its memory
}

type slot struct {
	*slottedGPU
	first bool
}

type slottedGPU struct {
	gpu.Info
	slots  int
	shared *child.SharedGPU
}

// NewLayout divides each GPU into the configured number of slots, or into the default number if that is 0.
// A GPU gets fewer slots if there is no memory for them, and one slot if it accepts only one process.
func NewLayout(node, cpuKernels string, s Share, gpuInfos []gpu.Info, configured int) *Layout {
	l := &Layout{node: node, kernels: cpuKernels, wanted: s}
	s, _ = s.withinLimits(slog.New(slog.DiscardHandler)) // Open reports the result.
	l.share = s
	var further []slot
	for _, i := range gpuInfos {
		wanted, least := configured, int64(slotBytesMin)
		if wanted == 0 {
			wanted, least = min(defaultSlotsMax, s.Threads/slotThreads), slotBytes
		}
		if i.Exclusive {
			wanted = 1
		}
		c := &slottedGPU{Info: i, slots: max(min(wanted, (worker.MaxDevices-s.Count)/len(gpuInfos)), 1)}
		for c.slots > 1 && s.admits(i, c.slots) < least {
			c.slots--
		}
		shareBytes := int64(0)
		if c.slots > 1 {
			shareBytes = s.admits(i, c.slots)
		}
		c.shared = child.NewSharedGPU(i.UUID, shareBytes)
		l.slots = append(l.slots, slot{c, true})
		for range c.slots - 1 {
			further = append(further, slot{c, false})
		}
	}
	l.slots = append(l.slots, further...)
	return l
}

// admits returns the predicted memory of the largest job that each of so many slots of a GPU can prove at the same time.
func (s Share) admits(i gpu.Info, slots int) int64 {
	return gpu.Admits(gpu.SlotShare(i, slots), s.Memory/int64(slots))
}

// Count returns the number of devices.
func (l *Layout) Count() int { return l.share.Count + len(l.slots) }

// Name returns the name of a device.
func (l *Layout) Name(index int) string { return fmt.Sprintf("%s/%d", l.node, index) }

// Open starts a device. The devices must be opened in the order of their numbers.
func (l *Layout) Open(ctx context.Context, index int, log *slog.Logger) (worker.Device, error) {
	if index == 0 {
		if _, err := l.wanted.withinLimits(log); err != nil {
			return nil, err
		}
		warnOfSystem(log)
	}
	return open(ctx, l.options(index, log))
}

func (l *Layout) options(index int, log *slog.Logger) child.Options {
	s := l.share
	if index < s.Count {
		return s.options(l.Name(index), l.kernels, log)
	}
	at := l.slots[index-s.Count]
	sharing := at.slots
	if at.first { // The first slot also takes the jobs that need the whole GPU.
		sharing = 1
	}
	admits := s.admits(at.Info, sharing)
	s.Memory /= int64(sharing)
	o := s.options(l.Name(index), gpus.Handle(at.Info), log)
	o.Command = append(o.Command, fmt.Sprint("--gpu-slots=", at.slots))
	o.Kind, o.ProofPeakBytesMax, o.SharedGPU, o.CPUCommand = at.Name, admits, at.shared, s.arguments(l.kernels)
	o.GPUMemoryBytes = gpu.SlotUsableBytes(at.Info, sharing)
	o.ContextFraction = 1 - float64(int64(at.slots)*gpu.SlotShare(at.Info, at.slots))/float64(max(gpu.UsableBytes(at.Info), 1))
	return o
}

// LocalLayout is the layout of a command that proves with so many processes and with so many threads in all. They are
// the slots of the GPU that the command has opened, or else CPU devices.
func LocalLayout(e *cli.Env, processes, threads int) *Layout {
	d, gpuInfos := config.Devices{Count: processes, Threads: max(threads/processes, 1)}, []gpu.Info(nil)
	if e.GPU != nil {
		d, gpuInfos = config.Devices{Threads: threads}, []gpu.Info{e.GPU.Info}
	}
	return NewLayout("local", e.CPUDevice(), Shares(d, true, len(gpuInfos)), gpuInfos, processes)
}
