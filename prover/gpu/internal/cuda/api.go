package cuda

import (
	"fmt"
	"sync"
	"unsafe"

	"rpp-node/prover/gpu/internal/driver"
)

type (
	handle = uintptr
	status int32
)

var cu struct {
	init        func(flags uint32) status
	errorName   func(s status, name **byte) status
	count       func(n *int32) status
	device      func(d *int32, ordinal int32) status
	name        func(text *byte, room, d int32) status
	memory      func(bytes *int64, d int32) status
	attribute   func(value *int32, what, d int32) status
	retain      func(context *handle, d int32) status
	release     func(d int32) status
	setCurrent  func(context handle) status
	synchronize func() status
	load        func(p *driver.Program, image string) status
	function    func(k *driver.Kernel, p driver.Program, name string) status
	alloc       func(b *driver.Buffer, bytes int) status
	free        func(b driver.Buffer) status
	upload      func(dst driver.Buffer, src *uint32, bytes int) status
	download    func(dst *uint32, src driver.Buffer, bytes int) status
	launch      func(k driver.Kernel, gridX, gridY, gridZ, blockX, blockY, blockZ, shared uint32, stream handle, args, extra **uint64) status
}

var load = sync.OnceValue(func() error {
	err := driver.Bind("libcuda.so.1", map[string]any{
		"cuInit": &cu.init, "cuGetErrorName": &cu.errorName, "cuDeviceGetCount": &cu.count, "cuDeviceGet": &cu.device,
		"cuDeviceGetName": &cu.name, "cuDeviceTotalMem_v2": &cu.memory, "cuDeviceGetAttribute": &cu.attribute,
		"cuDevicePrimaryCtxRetain": &cu.retain, "cuDevicePrimaryCtxRelease_v2": &cu.release,
		"cuCtxSetCurrent": &cu.setCurrent, "cuCtxSynchronize": &cu.synchronize, "cuModuleLoadData": &cu.load,
		"cuModuleGetFunction": &cu.function, "cuMemAlloc_v2": &cu.alloc, "cuMemFree_v2": &cu.free,
		"cuMemcpyHtoD_v2": &cu.upload, "cuMemcpyDtoH_v2": &cu.download, "cuLaunchKernel": &cu.launch,
	})
	if err != nil {
		return err
	}
	return cu.init(0).err("starting")
})

func (s status) err(doing string) error {
	if s == 0 {
		return nil
	}
	var at *byte
	var name []byte
	for cu.errorName(s, &at); at != nil && *at != 0; at = (*byte)(unsafe.Add(unsafe.Pointer(at), 1)) {
		name = append(name, *at)
	}
	return fmt.Errorf("CUDA error %d (%s) while %s", s, name, doing)
}
