package hardware

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"rpp-node/prover/gpu/internal/cuda"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/opencl"
)

// Info describes a device.
type Info = driver.Info

// ErrAbsent is wrapped by the error for a device that this machine does not have, or cannot use.
var ErrAbsent = errors.New("no GPU")

// errNoDevice is wrapped by the error for a driver that works, but has no device.
var errNoDevice = errors.New("has no device")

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

// typedUUID matches the UUID of a GPU or of a MIG instance, in lower case.
var typedUUID = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?:gpu|mig)-([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})$`)
})

// Name returns the standard spelling of a GPU's name or UUID, whether or not the machine has that GPU.
// It returns "" for anything else.
func Name(typed string) string {
	if api, index, ok := parse(typed); ok {
		return fmt.Sprint(api, ":", index)
	}
	if m := typedUUID().FindStringSubmatch(strings.ToLower(strings.TrimSpace(typed))); m != nil {
		return "GPU-" + m[1]
	}
	return ""
}

func listOf(api string) ([]Info, error) {
	list, err := drivers[api].list()
	if err != nil {
		return nil, err
	} else if len(list) == 0 {
		return nil, fmt.Errorf("%s %w", api, errNoDevice)
	}
	for i := range list {
		list[i].Name = fmt.Sprint(api, ":", i)
	}
	return list, nil
}

// List finds the devices of this machine, and loads the drivers into this process. If there is no device, the
// error says why in one line. Otherwise the error, if any, is that of a driver that is installed but has
// failed, and the list has the devices of the other driver. A GPU that CUDA can use is not listed for OpenCL.
func List() ([]Info, error) {
	first, noCUDA := listOf("cuda")
	second, noOpenCL := listOf("opencl")
	if noCUDA != nil && noOpenCL != nil {
		return nil, fmt.Errorf("%w: %v; %v", ErrAbsent, noCUDA, noOpenCL)
	}
	second = slices.DeleteFunc(second, func(i Info) bool {
		return i.NVIDIA && noCUDA == nil && !slices.ContainsFunc(first, func(c Info) bool {
			return c.Unsupported != "" && (i.UUID == "" || i.UUID == c.UUID)
		})
	})
	return append(first, second...), errors.Join(failure(noCUDA), failure(noOpenCL))
}

// failure returns the error of a driver, unless it only says that the driver or its devices are absent.
func failure(err error) error {
	if errors.Is(err, driver.ErrNotInstalled) || errors.Is(err, errNoDevice) {
		return nil
	}
	return err
}

// find looks a device up by its name or UUID. A UUID means the CUDA device if CUDA can use the GPU.
func find(name string) (Info, error) {
	if api, index, ok := parse(name); ok {
		list, err := listOf(api)
		if err != nil {
			return Info{}, fmt.Errorf("%w: %v", ErrAbsent, err)
		} else if index >= len(list) {
			return Info{}, fmt.Errorf("%w is named %s; the last available GPU is %s", ErrAbsent, Name(name), list[len(list)-1].Name)
		}
		return list[index], nil
	}
	uuid := Name(name)
	if uuid == "" {
		return Info{}, fmt.Errorf("%w is named %q; use a name such as cuda:0 or opencl:0, or a UUID that 'gpu list' shows", ErrAbsent, name)
	}
	absent := fmt.Errorf("%w has the UUID %s", ErrAbsent, uuid)
	for _, api := range []string{"cuda", "opencl"} {
		list, err := listOf(api)
		if failure(err) != nil {
			absent = fmt.Errorf("%w; %v", absent, err)
		}
		for _, i := range list {
			if i.UUID == uuid && i.Unsupported == "" {
				return i, nil
			} else if i.UUID == uuid {
				absent = unsupported(i)
			}
		}
	}
	return Info{}, absent
}

func unsupported(i Info) error {
	return fmt.Errorf("%w can be used as %s (%s): %s", ErrAbsent, i.Name, i.Model, i.Unsupported)
}

// Open opens a device by its name or UUID. Kernels are compiled when they are first needed.
func Open(name string) (*GPU, error) {
	info, err := find(name)
	if err != nil {
		return nil, err
	} else if info.Unsupported != "" {
		return nil, unsupported(info)
	}
	api, index, _ := parse(info.Name)
	d, err := drivers[api].open(index)
	if err != nil {
		return nil, err
	}
	return New(info, d), nil
}
