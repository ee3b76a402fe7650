package gpu

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"rpp-node/prover/gpu/internal/cuda"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/opencl"
	"rpp-node/prover/gpu/internal/source"
)

// Info is what a device is.
type Info = driver.Info

// Built says whether this program can use GPUs at all.
const Built = driver.Dynamic

// ErrAbsent is wrapped by the error for a device that this machine does not have.
var ErrAbsent = errors.New("no GPU")

var drivers = map[string]struct {
	list func() ([]Info, error)
	open func(index int) (driver.Driver, error)
}{
	"cuda":   {cuda.List, cuda.Open},
	"opencl": {opencl.List, opencl.Open},
}

// parse reads a name such as cuda:1. A driver alone means its first device.
func parse(name string) (api string, index int, ok bool) {
	api, number, numbered := strings.Cut(strings.ToLower(name), ":")
	api = strings.TrimSpace(api)
	n, err := strconv.ParseUint(strings.TrimSpace(number), 10, 16)
	_, known := drivers[api]
	return api, int(n), known && (!numbered || err == nil)
}

// Name is the one spelling of a GPU's name, whether or not the machine has it; "" for what is none.
func Name(typed string) string {
	if api, index, ok := parse(typed); ok {
		return fmt.Sprint(api, ":", index)
	}
	return ""
}

func listOf(api string) ([]Info, error) {
	list, err := drivers[api].list()
	if err != nil {
		return nil, err
	} else if len(list) == 0 {
		return nil, fmt.Errorf("%s has no device", api)
	}
	for i := range list {
		list[i].Name = fmt.Sprint(api, ":", i)
	}
	return list, nil
}

// List finds the devices of this machine, or says in one line why there is none. A card that CUDA has is
// not listed for OpenCL too. It loads the drivers into this process.
func List() ([]Info, error) {
	first, noCUDA := listOf("cuda")
	second, noOpenCL := listOf("opencl")
	if noCUDA != nil && noOpenCL != nil {
		return nil, fmt.Errorf("%w: %v; %v", ErrAbsent, noCUDA, noOpenCL)
	}
	return append(first, slices.DeleteFunc(second, func(i Info) bool { return i.NVIDIA && noCUDA == nil })...), nil
}

// Open opens a device by its name. Kernels are compiled when they are first needed.
func Open(name string) (*Device, error) {
	api, index, ok := parse(name)
	if !ok {
		return nil, fmt.Errorf("%w is named %q; use a name such as cuda:0 or opencl:0", ErrAbsent, name)
	}
	list, err := listOf(api)
	if err != nil {
		return nil, fmt.Errorf("%w: %v", ErrAbsent, err)
	} else if index >= len(list) {
		return nil, fmt.Errorf("%w is named %s; the last available GPU is %s", ErrAbsent, Name(name), list[len(list)-1].Name)
	}
	d, err := drivers[api].open(index)
	if err != nil {
		return nil, err
	}
	return &Device{
		Info: list[index], driver: d, programs: map[source.Program]driver.Program{}, kernels: map[kernelKey]driver.Kernel{},
		pool: pool{live: map[driver.Buffer]int{}, idle: map[int][]driver.Buffer{}},
	}, nil
}
