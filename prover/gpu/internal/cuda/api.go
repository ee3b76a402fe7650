package cuda

import (
	"errors"
	"sync"
	"unsafe"

	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/platform/gpuremedy"
)

type (
	handle = uintptr
	status int32
)

var cu struct {
	init       func(flags uint32) status
	errorName  func(s status, name **byte) status
	count      func(n *int32) status
	device     func(d *int32, ordinal int32) status
	name       func(text *byte, capacity, d int32) status
	memory     func(bytes *int64, d int32) status
	attribute  func(value *int32, what, d int32) status
	retain     func(context *handle, d int32) status
	release    func(d int32) status
	setFlags   func(d int32, flags uint32) status
	setCurrent func(context handle) status

	load     func(p *driver.Program, image string, count uint32, options *[2]int32, values *errorLog) status
	unload   func(p driver.Program) status
	function func(k *driver.Kernel, p driver.Program, name string) status

	available func(free, total *int64) status
	alloc     func(b *driver.Buffer, bytes int) status
	free      func(b driver.Buffer) status
	pin       func(host **uint32, bytes int, flags uint32) status
	unpin     func(host *uint32) status

	register   func(host *uint32, bytes int, flags uint32) status
	unregister func(host *uint32) status
	copyRows   func(rows *rowCopy, stream handle) status

	newStream, newEvent                      func(h *handle, flags uint32) status
	destroyStream, destroyEvent, synchronize func(h handle) status
	record                                   func(event, stream handle) status
	await                                    func(stream, event handle, flags uint32) status
	elapsed                                  func(milliseconds *float32, start, end handle) status

	upload   func(dst driver.Buffer, src *uint32, bytes int, stream handle) status
	download func(dst *uint32, src driver.Buffer, bytes int, stream handle) status
	launch   func(k driver.Kernel, gridX, gridY, gridZ, blockX, blockY, blockZ, shared uint32, stream handle, args, extra **uint64) status
}

// Flags and options of cuda.h.
const (
	scheduleBlocking  = 4 // CU_CTX_SCHED_BLOCKING_SYNC: a thread that waits sleeps instead of spinning
	streamNonBlocking = 1 // CU_STREAM_NON_BLOCKING
	eventTimed        = 0 // CU_EVENT_DEFAULT
	eventUntimed      = 2 // CU_EVENT_DISABLE_TIMING
	memoryHost        = 1 // CU_MEMORYTYPE_HOST
	memoryDevice      = 2 // CU_MEMORYTYPE_DEVICE
	optionLog         = 5 // CU_JIT_ERROR_LOG_BUFFER
	optionLogBytes    = 6 // CU_JIT_ERROR_LOG_BUFFER_SIZE_BYTES
)

// errorLog holds the values of optionLog and optionLogBytes.
type errorLog struct {
	text  *byte
	bytes uintptr
}

// rowCopy is CUDA_MEMCPY2D.
type rowCopy struct {
	from, to           rowPlace
	widthBytes, height uintptr
}

// rowPlace has the fields of CUDA_MEMCPY2D that describe one side of the copy.
type rowPlace struct {
	_, _       uintptr // the first byte and the first row
	memory     uint32
	host       *uint32
	device     driver.Buffer
	_          handle // an array
	pitchBytes uintptr
}

var load = sync.OnceValue(func() error {
	err := driver.Bind("libcuda.so.1", map[string]any{
		"cuInit": &cu.init, "cuGetErrorName": &cu.errorName, "cuDeviceGetCount": &cu.count, "cuDeviceGet": &cu.device,
		"cuDeviceGetName": &cu.name, "cuDeviceTotalMem_v2": &cu.memory, "cuDeviceGetAttribute": &cu.attribute,
		"cuDevicePrimaryCtxRetain": &cu.retain, "cuDevicePrimaryCtxRelease_v2": &cu.release,
		"cuDevicePrimaryCtxSetFlags_v2": &cu.setFlags, "cuCtxSetCurrent": &cu.setCurrent,
		"cuModuleLoadDataEx": &cu.load, "cuModuleUnload": &cu.unload, "cuModuleGetFunction": &cu.function,
		"cuMemGetInfo_v2": &cu.available, "cuMemAlloc_v2": &cu.alloc, "cuMemFree_v2": &cu.free,
		"cuMemHostAlloc": &cu.pin, "cuMemFreeHost": &cu.unpin,
		"cuStreamCreate": &cu.newStream, "cuStreamDestroy_v2": &cu.destroyStream, "cuStreamSynchronize": &cu.synchronize,
		"cuEventCreate": &cu.newEvent, "cuEventDestroy_v2": &cu.destroyEvent, "cuEventRecord": &cu.record, "cuStreamWaitEvent": &cu.await,
		"cuMemcpyHtoDAsync_v2": &cu.upload, "cuMemcpyDtoHAsync_v2": &cu.download, "cuLaunchKernel": &cu.launch,
		"cuMemHostRegister_v2": &cu.register, "cuMemHostUnregister": &cu.unregister, "cuMemcpy2DAsync_v2": &cu.copyRows,
		"cuEventElapsedTime": &cu.elapsed,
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
	return errors.New(gpuremedy.Describe(int(s), string(name), doing))
}
