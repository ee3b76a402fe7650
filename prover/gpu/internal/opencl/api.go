package opencl

import (
	"fmt"
	"sync"
	"unsafe"

	"rpp-node/prover/gpu/internal/driver"
)

type (
	handle  = uintptr
	pointer = unsafe.Pointer
	status  int32
)

// Numbers of the specification's header, cl.h.
const (
	buildLog     = 0x1183
	commandStart = 0x1282 // CL_PROFILING_COMMAND_START
	commandEnd   = 0x1283

	queueProfiling = 1 << 1 // CL_QUEUE_PROFILING_ENABLE

	readWrite    = 1 << 0 // CL_MEM_READ_WRITE
	onHost       = 1 << 4 // CL_MEM_ALLOC_HOST_PTR
	mapReadWrite = 1<<0 | 1<<1

	nonBlocking = 0
	blocking    = 1
)

var cl struct {
	platforms  func(capacity uint32, ids *handle, count *uint32) status
	devices    func(platform handle, kind uint64, capacity uint32, ids *handle, count *uint32) status
	deviceInfo func(device handle, what uint32, capacity int, value, size pointer) status
	context    func(properties pointer, count uint32, devices *handle, notify, data pointer, s *status) handle
	queue      func(context, device handle, properties uint64, s *status) handle
	program    func(context handle, count uint32, texts **byte, lengths *int, s *status) handle
	build      func(program handle, count uint32, devices *handle, options string, notify, data pointer) status
	buildInfo  func(program, device handle, what uint32, capacity int, value *byte, size pointer) status
	kernel     func(program handle, name string, s *status) handle
	buffer     func(context handle, flags uint64, bytes int, host pointer, s *status) handle
	setArg     func(kernel handle, index uint32, bytes int, value *uint64) status
	launch     func(queue, kernel handle, dimensions uint32, offset, global, local *[2]int, waits uint32, list pointer, event *handle) status

	read, write func(queue, buffer handle, blocking uint32, offset, bytes int, host *uint32, waits uint32, list pointer, event *handle) status

	mapBuffer func(queue, buffer handle, blocking uint32, flags uint64, offset, bytes int, waits uint32, list, event pointer, s *status) pointer
	unmap     func(queue, buffer handle, host *uint32, waits uint32, list, event pointer) status
	barrier   func(queue handle, waits uint32, list, event *handle) status
	profile   func(event handle, what uint32, bytes int, value *uint64, size pointer) status

	flush, finish, releaseEvent, releaseBuffer, releaseKernel, releaseProgram, releaseQueue, releaseContext func(handle) status
}

var load = sync.OnceValue(func() error {
	return driver.Bind("libOpenCL.so.1", map[string]any{
		"clGetPlatformIDs": &cl.platforms, "clGetDeviceIDs": &cl.devices, "clGetDeviceInfo": &cl.deviceInfo,
		"clCreateContext": &cl.context, "clCreateCommandQueue": &cl.queue, "clCreateProgramWithSource": &cl.program,
		"clBuildProgram": &cl.build, "clGetProgramBuildInfo": &cl.buildInfo, "clCreateKernel": &cl.kernel,
		"clCreateBuffer": &cl.buffer, "clSetKernelArg": &cl.setArg, "clEnqueueNDRangeKernel": &cl.launch,
		"clEnqueueReadBuffer": &cl.read, "clEnqueueWriteBuffer": &cl.write, "clFinish": &cl.finish,
		"clEnqueueMapBuffer": &cl.mapBuffer, "clEnqueueUnmapMemObject": &cl.unmap, "clFlush": &cl.flush,
		"clEnqueueBarrierWithWaitList": &cl.barrier, "clReleaseEvent": &cl.releaseEvent, "clGetEventProfilingInfo": &cl.profile,
		"clReleaseMemObject": &cl.releaseBuffer, "clReleaseKernel": &cl.releaseKernel, "clReleaseProgram": &cl.releaseProgram,
		"clReleaseCommandQueue": &cl.releaseQueue, "clReleaseContext": &cl.releaseContext,
	})
})

func (s status) err(doing string) error {
	if s == 0 {
		return nil
	}
	return fmt.Errorf("OpenCL error %d while %s", s, doing)
}
