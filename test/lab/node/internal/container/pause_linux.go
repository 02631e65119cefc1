package container

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"
)

// startBesidePause starts the command in a new PID namespace whose process 1 only waits, as a pod's pause container does.
// That matters because process 1 ignores the signals that it has no handler for. `end` kills what is left in the namespace.
func startBesidePause(cmd *exec.Cmd) (end func(), err error) {
	pause := exec.Command("sleep", "infinity")
	pause.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID}
	if err := pause.Start(); err != nil {
		return nil, err
	}
	end = func() {
		_ = pause.Process.Kill()
		_ = pause.Wait()
	}
	cmd.SysProcAttr.Cloneflags &^= syscall.CLONE_NEWPID
	started := make(chan error)
	go func() { started <- startInNamespaceOf(pause.Process.Pid, cmd) }()
	if err := <-started; err != nil {
		end()
		return nil, err
	}
	return end, nil
}

// startInNamespaceOf needs a goroutine of its own. It leaves the thread locked, so that Go discards that thread afterwards.
func startInNamespaceOf(pid int, cmd *exec.Cmd) error {
	runtime.LockOSThread()
	namespace, err := os.Open(fmt.Sprintf("/proc/%d/ns/pid", pid))
	if err != nil {
		return err
	}
	defer namespace.Close()
	if err := unix.Setns(int(namespace.Fd()), unix.CLONE_NEWPID); err != nil {
		return fmt.Errorf("PID namespace: %w", err)
	}
	return cmd.Start()
}
