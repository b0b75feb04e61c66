# spot in a container, on a Linux machine in the same network segment as the hosts that it wakes. (Why it
# needs the machine's own network is explained in deploy/Containerfile.)
#
#     docker compose run --rm spot init --clock trust    asks for an address and a token, writes ./config
#     docker compose up --detach                         runs the service
#     docker compose exec spot spot status               or up host2, why host2, edit, …
#
# (With Podman: `docker-compose` on its socket. The `podman-compose` of Debian 12 cannot do `network_mode: host`.)
# `--clock trust`: in a container spot cannot check the clock, so keep that of the machine
# synchronised. To look around without a cluster: docker compose run --rm spot demo
services:
  spot:
    image: spot
    build: { context: .., dockerfile: deploy/Containerfile }
    command: run
    network_mode: host
    restart: unless-stopped
    init: true
    stop_grace_period: 3m
    # The folders below belong to root outside. In the container root has no rights beyond them.
    user: root
    cap_drop: [ALL]
    # To receive wake-up packets from other senders, at UDP ports 9, 7 and 40000 (`knock` in a policy).
    # Add NET_RAW for a door with `ports`, which listens at the address of a guest that is off.
    cap_add: [NET_BIND_SERVICE]
    security_opt: ["no-new-privileges:true"]
    environment: { HOME: /var/lib/spot }
    volumes:
      - ./config:/etc/spot
      # It is the home folder too: ssh keeps its keys and known hosts in ./journal/.ssh.
      - ./journal:/var/lib/spot
    tmpfs: [/run/spot, /tmp]
