package gpuremedy

import (
	"fmt"
	"regexp"
	"strconv"
	"sync"
)

// advice must be short, because a node's health report keeps only 512 bytes of a message.
type advice struct{ cause, action string }

// byCode has the advice for values of CUresult. The runbook has a row for each.
var byCode = map[int]advice{
	34: {
		"the loaded libcuda.so.1 is the toolkit's stub",
		"remove the stubs directory from LD_LIBRARY_PATH, and restart the program",
	},
	46: {
		"the GPU accepts no further process",
		"stop the program that holds the GPU, or allow sharing with 'nvidia-smi -c DEFAULT'",
	},
	100: {
		"the driver shows this process no GPU",
		"check CUDA_VISIBLE_DEVICES, the kernel module and the access to /dev/nvidia*; " +
			"recreate a container that has lost its GPU, as after 'systemctl daemon-reload'",
	},
	221: {
		"the driver's PTX compiler is missing",
		"install libnvidia-ptxjitcompiler.so.1 in the driver's version, or mount it into the container; after a driver upgrade, reboot",
	},
	222: {
		"the driver's PTX compiler is too old for the kernels",
		"upgrade the NVIDIA driver, and reboot",
	},
	223: {
		"the driver's PTX compiler is disabled",
		"unset CUDA_DISABLE_PTX_JIT, and restart the program",
	},
	304: {
		"the operating system has refused a call of the driver",
		"let the sandbox (systemd, seccomp, SELinux) allow /dev/nvidia* and the driver's calls, as gpu.conf does; " +
			"recreate a container that has lost its GPU",
	},
	802: {
		"the NVSwitch fabric is not ready",
		"start nvidia-fabricmanager on the host, in the same version as the driver",
	},
	803: {
		"the driver's library and the loaded kernel module have different versions",
		"after a driver upgrade, reboot or reload the kernel modules; in a container, use the host's libcuda instead of cuda-compat",
	},
	804: {
		"the driver's library is newer than the loaded kernel module, which this GPU does not allow",
		"after a driver upgrade, reboot; otherwise remove cuda-compat from the library path, or upgrade the host's driver",
	},
	805: {
		"the MPS daemon does not answer",
		"start nvidia-cuda-mps-control, and give both programs the same CUDA_MPS_PIPE_DIRECTORY",
	},
	999: {
		"often the module nvidia_uvm is missing, or stale after a suspend",
		"run 'nvidia-modprobe -u -c=0', reload nvidia_uvm, or reboot; recreate a container that cannot open /dev/nvidia-uvm",
	},
}

// Describe returns the message for an error of CUDA, which ends with the cause and the remedy of a common error.
func Describe(code int, name, doing string) string {
	message := fmt.Sprintf("CUDA error %d (%s) while %s", code, name, doing)
	if a, known := byCode[code]; known {
		message += ": " + a.cause + "; " + a.action
	}
	return message
}

// described also matches the messages of releases that gave no advice.
var described = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`CUDA error (\d+) \(`)
})

// For returns the remedy for the first error of CUDA that a text describes, or "" if there is no remedy.
func For(text string) string {
	match := described().FindStringSubmatch(text)
	if match == nil {
		return ""
	}
	code, _ := strconv.Atoi(match[1]) // A number that is too large has no advice either.
	return byCode[code].action
}
