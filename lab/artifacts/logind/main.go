// Command logind is the part of systemd-logind and its bus that a kubelet needs for a graceful node
// shutdown (Kubernetes, pkg/kubelet/nodeshutdown/systemd). The lab's machines have no systemd.
//
// Usage: logind SOCKET DELAY. On SIGUSR1 it announces a shutdown. It ends when the kubelet has
// released its inhibitor lock, or after the delay.
package main

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"log"
	"net"
	"os"
	"os/signal"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/godbus/dbus/v5"
)

type headers = map[dbus.HeaderField]dbus.Variant

// inhibitor is a client that delays a shutdown until it closes its end of the pipe.
type inhibitor struct {
	client *net.UnixConn
	pipe   *os.File
}

var kubelet atomic.Pointer[inhibitor]

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: logind SOCKET DELAY")
	}
	delay := must(time.ParseDuration(os.Args[2]))
	shutdown := make(chan os.Signal, 1)
	signal.Notify(shutdown, syscall.SIGUSR1)
	listener := must(net.ListenUnix("unix", &net.UnixAddr{Name: os.Args[1]}))
	go func() {
		for {
			client := must(listener.AcceptUnix())
			go func() { log.Print("a client has left: ", serve(client, delay)) }()
		}
	}()
	<-shutdown
	if held := kubelet.Load(); held != nil {
		time.AfterFunc(delay, func() { log.Fatal("the kubelet kept its lock for too long") })
		if err := held.announce(); err != nil {
			log.Fatal(err)
		}
	}
}

// announce returns when the lock is released.
func (held *inhibitor) announce() error {
	err := send(held.client, dbus.TypeSignal, headers{
		dbus.FieldPath:      dbus.MakeVariant(dbus.ObjectPath("/org/freedesktop/login1")),
		dbus.FieldInterface: dbus.MakeVariant("org.freedesktop.login1.Manager"),
		dbus.FieldMember:    dbus.MakeVariant("PrepareForShutdown"),
	}, true)
	if err == nil {
		_, err = io.ReadAll(held.pipe)
	}
	return err
}

// handshake has the answers of the D-Bus specification, "Authentication Protocol".
var handshake = map[string]string{
	"AUTH":              "REJECTED EXTERNAL",
	"AUTH EXTERNAL":     "OK " + strings.Repeat("0", 32),
	"NEGOTIATE_UNIX_FD": "AGREE_UNIX_FD",
}

func serve(client *net.UnixConn, delay time.Duration) error {
	defer client.Close()
	in := bufio.NewReader(client)
	for {
		line, err := in.ReadString('\n')
		if err != nil {
			return err
		}
		if line = strings.Trim(line, "\x00\r\n"); line == "BEGIN" {
			break
		}
		if _, err := io.WriteString(client, handshake[line]+"\r\n"); err != nil {
			return err
		}
	}
	for {
		call, err := dbus.DecodeMessage(in)
		if err == nil {
			err = answer(client, call, delay)
		}
		if err != nil {
			return err
		}
	}
}

func answer(client *net.UnixConn, call *dbus.Message, delay time.Duration) error {
	to := headers{dbus.FieldReplySerial: dbus.MakeVariant(call.Serial())}
	switch call.Headers[dbus.FieldMember].Value() {
	case "Hello":
		return send(client, dbus.TypeMethodReply, to, ":1.1")
	case "AddMatch":
		return send(client, dbus.TypeMethodReply, to)
	case "Get": // The kubelet reads only InhibitDelayMaxUSec.
		return send(client, dbus.TypeMethodReply, to, dbus.MakeVariant(uint64(delay.Microseconds())))
	case "Inhibit":
		ours, theirs, err := os.Pipe()
		if err != nil {
			return err
		}
		defer theirs.Close()
		kubelet.Store(&inhibitor{client, ours})
		to[dbus.FieldUnixFDs] = dbus.MakeVariant(uint32(1))
		return send(client, dbus.TypeMethodReply, to, dbus.UnixFD(theirs.Fd()))
	}
	to[dbus.FieldErrorName] = dbus.MakeVariant("org.freedesktop.DBus.Error.UnknownMethod")
	return send(client, dbus.TypeError, to)
}

func send(client *net.UnixConn, kind dbus.Type, fields headers, body ...any) error {
	if len(body) > 0 {
		fields[dbus.FieldSignature] = dbus.MakeVariant(dbus.SignatureOf(body...))
	}
	var out bytes.Buffer
	message := dbus.Message{Type: kind, Headers: fields, Body: body}
	fds, err := message.EncodeToWithFDs(&out, binary.LittleEndian)
	if err == nil {
		_, _, err = client.WriteMsgUnix(out.Bytes(), syscall.UnixRights(fds...), nil)
	}
	return err
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
