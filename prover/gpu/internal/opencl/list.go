package opencl

import (
	"cmp"
	"slices"
	"strings"

	"rpp-node/prover/gpu/internal/driver"
)

// Numbers of cl.h and cl_ext.h.
const (
	typeGPU = 1 << 2
	typeAll = 0xffffffff

	deviceType          = 0x1000
	deviceVendor        = 0x1001
	deviceMaxAlloc      = 0x1010
	deviceMemory        = 0x101f
	deviceCorrection    = 0x1024
	deviceName          = 0x102b
	deviceExtensions    = 0x1030
	deviceUnifiedMemory = 0x1035
	deviceUUID          = 0x106a // cl_khr_device_uuid
	deviceTopologyAMD   = 0x4037 // cl_amd_device_attribute_query
	devicePCI           = 0x410f // cl_khr_pci_bus_info
)

const vendorNVIDIA = 0x10de

// most bounds the number of platforms, and the number of devices of each platform.
const most = 64

// devices returns the devices of all platforms. A platform without devices answers with an error.
func devices() (all []handle) {
	var platforms, ids [most]handle
	var count uint32
	cl.platforms(most, &platforms[0], &count)
	for _, p := range platforms[:min(count, most)] {
		if cl.devices(p, typeAll, most, &ids[0], &count) == 0 {
			all = append(all, ids[:min(count, most)]...)
		}
	}
	return all
}

// List describes the devices of all platforms.
func List() (list []driver.Info, err error) {
	if err := load(); err != nil {
		return nil, err
	}
	for _, id := range devices() {
		i, s := describe(id)
		if s != 0 {
			return nil, s.err("querying a device")
		}
		list = append(list, i)
	}
	return list, nil
}

func describe(id handle) (i driver.Info, s status) {
	number := func(what uint32) (v int64) {
		s = cmp.Or(s, cl.deviceInfo(id, what, 8, pointer(&v), nil))
		return v
	}
	var name [1024]byte
	s = cl.deviceInfo(id, deviceName, len(name), pointer(&name), nil)
	i = driver.Info{
		Model: driver.Text(name[:]), MemoryBytes: number(deviceMemory), BufferBytes: number(deviceMaxAlloc),
		ECC: number(deviceCorrection) != 0, Emulated: number(deviceType)&typeGPU == 0, NVIDIA: number(deviceVendor) == vendorNVIDIA,
	}
	if !i.Emulated {
		identify(id, &i)
	}
	return i, s
}

// identify adds what only some drivers report about a GPU.
func identify(id handle, i *driver.Info) {
	ask := func(what uint32, bytes int, value pointer) bool {
		return cl.deviceInfo(id, what, bytes, value, nil) == 0
	}
	var unified uint32
	i.Integrated = ask(deviceUnifiedMemory, 4, pointer(&unified)) && unified != 0

	text := make([]byte, 1<<16)
	ask(deviceExtensions, len(text), pointer(&text[0]))
	extensions := strings.Fields(driver.Text(text))
	var uuid [16]byte
	if slices.Contains(extensions, "cl_khr_device_uuid") && ask(deviceUUID, len(uuid), pointer(&uuid)) {
		i.UUID = driver.UUID(uuid)
	}
	var pci [4]uint32     // domain, bus, device, function
	var topology [24]byte // ends with bus, device, function
	switch {
	case slices.Contains(extensions, "cl_khr_pci_bus_info") && ask(devicePCI, 4*len(pci), pointer(&pci)):
		i.PCI = driver.PCI(pci[0], pci[1], pci[2], pci[3])
	case slices.Contains(extensions, "cl_amd_device_attribute_query") && ask(deviceTopologyAMD, len(topology), pointer(&topology)):
		i.PCI = driver.PCI(0, uint32(topology[21]), uint32(topology[22]), uint32(topology[23]))
	}
}
