//! The commands of this test's program that the tests of doors run inside their machines.

use std::io::{Read, Write};
use std::net::{TcpListener, UdpSocket};
use std::os::fd::AsRawFd;

use nix::sys::socket::{MsgFlags, bind, recv, sendto};
use socket2::{SockFilter, SockRef};
use spot_model::Mac;

use super::inside::{Outcome, frames, link, own};
use super::lan::CARD;

const VLAN_20: [u8; 4] = [0x81, 0, 0, 20];

/// Answers HTTP and TFTP, and prints what clients of SSH and SMB say first.
pub fn serve(name: &str) -> Outcome {
    let hello = format!("hello from {name}");
    for port in [22, 445, 8096] {
        let listener = TcpListener::bind(("0.0.0.0", port))?;
        let hello = hello.clone();
        std::thread::spawn(move || {
            for mut stream in listener.incoming().map_while(Result::ok) {
                let mut said = [0; 1024];
                let length = stream.read(&mut said).unwrap_or(0);
                println!("{}", said[..length].escape_ascii());
                let _gone = stream.write_all(format!("HTTP/1.0 200 OK\r\n\r\n{hello}").as_bytes());
            }
        });
    }

    let tftp = UdpSocket::bind("0.0.0.0:69")?;
    println!("ready");
    loop {
        let mut said = [0; 512];
        let (_, client) = tftp.recv_from(&mut said)?;
        // A request to read gets the first and last block.
        if said[..2] == [0, 1] {
            tftp.send_to(&[&[0, 3, 0, 1], hello.as_bytes()].concat(), client)?;
        }
    }
}

/// Does the work of a VLAN interface, which not every kernel has: the frames of `access` leave by
/// `trunk` with the tag of VLAN 20, and tagged frames come back without it.
pub fn tag(trunk: &str, access: &str) -> Outcome {
    let trunk = link(trunk)?;
    let access = link(access)?;
    let tagged = frames(false)?;
    let plain = frames(false)?;

    let relay = |from, only_tagged: bool| -> Outcome {
        let socket = frames(true)?;
        // Is there a tag, which the kernel has taken off? Is the frame on its way in?
        SockRef::from(&socket).attach_filter(&[
            SockFilter::new(0x20, 0, 0, 0xffff_f030),
            SockFilter::new(0x15, 0, 3, only_tagged.into()),
            SockFilter::new(0x20, 0, 0, 0xffff_f004),
            SockFilter::new(0x15, 1, 0, 4),
            SockFilter::new(0x06, 0, 0, u32::MAX),
            SockFilter::new(0x06, 0, 0, 0),
        ])?;
        bind(socket.as_raw_fd(), &from)?;

        let mut frame = [0; 2048];
        while recv(socket.as_raw_fd(), &mut frame, MsgFlags::MSG_DONTWAIT).is_ok() {}
        if only_tagged {
            println!("ready");
        }

        loop {
            let length = recv(socket.as_raw_fd(), &mut frame, MsgFlags::empty())?;
            let (out, to, tag) = if only_tagged {
                (&plain, access, &[][..])
            } else {
                (&tagged, trunk, &VLAN_20[..])
            };
            let frame = [&frame[..12], tag, &frame[12..length]].concat();
            sendto(out.as_raw_fd(), &frame, &to, MsgFlags::empty())?;
        }
    };

    std::thread::scope(|threads| {
        threads.spawn(|| relay(access, false).expect("frames are passed on"));
        relay(trunk, true)
    })
}

/// Sends frames for the guest, each from another address: `arp` questions, or UDP datagrams to a
/// port, which may be `tagged` for another VLAN.
pub fn crowd(what: &[&str], count: u32) -> Outcome {
    let socket = frames(false)?;
    let to = link("eth0")?;
    let own = own("eth0")?;
    let guest = CARD.parse::<Mac>()?;

    for number in 0..count {
        let [_, _, high, low] = number.to_be_bytes();
        let from = [10, 200, high, low];
        let address = [10, 77, 0, 60];
        let frame = match what {
            ["arp"] => {
                let question = [8, 6, 0, 1, 8, 0, 6, 4, 0, 1];
                [&[0xff; 6][..], &own, &question, &own, &from, &[0; 6], &address].concat()
            }
            [port, tagged @ ..] => {
                let tag = if tagged.is_empty() { &[][..] } else { &VLAN_20[..] };
                let header = [8, 0, 0x45, 0, 0, 28, 0, 0, 0, 0, 64, 17, 0, 0];
                let udp = [[4, 0], port.parse::<u16>()?.to_be_bytes(), [0, 8], [0, 0]].concat();
                [&guest.0[..], &own, tag, &header, &from, &address, &udp].concat()
            }
            [] => return Err("which frames?".into()),
        };

        // The kernel may refuse a frame while its queue is full.
        let _lost = sendto(socket.as_raw_fd(), &frame, &to, MsgFlags::empty());
    }
    Ok(())
}
