# Machines for Relais at Scaleway. `relais manager` uses this module, and you can use it alone: see docs/cloud.md.
# The provider reads the credentials from SCW_ACCESS_KEY, SCW_SECRET_KEY and SCW_DEFAULT_PROJECT_ID, or from the file of `scw init`.

terraform {
  required_version = ">= 1.5"
  required_providers {
    # 2.81 and 2.82 cannot destroy a private NIC, so its machine would go on costing money.
    scaleway = {
      source  = "scaleway/scaleway"
      version = "~> 2.83"
    }
  }
}

variable "group" {
  description = "Names the network, the firewall and the placement group."
  type        = string
}

variable "names" {
  description = "One machine is created for each name."
  type        = set(string)
}

variable "ssh_public_key" {
  description = "SSH public key for logging in as root. The project's SSH keys also work."
  type        = string
}

variable "zone" {
  description = "Where the machines run. It cannot be changed later."
  type        = string
  default     = "fr-par-1"

  validation {
    condition     = can(regex("^[a-z]{2}-[a-z]{3}-[0-9]$", var.zone))
    error_message = "Write the zone like fr-par-1, nl-ams-2 or pl-waw-1."
  }
}

variable "type" {
  description = "The size of new machines. See https://www.scaleway.com/en/pricing/virtual-instances/."
  type        = string
  default     = "PLAY2-PICO"
}

variable "image" {
  description = "The operating system of new machines."
  type        = string
  default     = "debian_bookworm"
}

variable "disk_gb" {
  description = "The disk size of new machines."
  type        = number
  default     = 20
}

variable "ssh_from" {
  description = "The networks that can reach SSH."
  type        = list(string)
  default     = ["0.0.0.0/0"]
}

variable "clients_from" {
  description = "The networks that can reach the client ports."
  type        = list(string)
  default     = ["0.0.0.0/0"]
}

variable "client_ports" {
  description = "The MQTT and WebSocket ports, with and without TLS."
  type        = list(number)
  default     = [1883, 8883, 8083, 8084]
}

variable "dashboard_from" {
  description = "The networks that can reach the dashboard and the API, on port 18083."
  type        = list(string)
  default     = []
}

locals {
  region = substr(var.zone, 0, 6)
  tags   = ["relais", "group=${var.group}"]
  # Scaleway reads this tag at each boot. Unlike a key of the project, it opens no other machine.
  key_tag = "AUTHORIZED_KEY=${join("_", slice(split(" ", trimspace(var.ssh_public_key)), 0, 2))}"
  inbound = concat(
    [for network in var.ssh_from : { port = 22, network = network }],
    [for network in var.dashboard_from : { port = 18083, network = network }],
    [for pair in setproduct(var.client_ports, var.clients_from) : { port = pair[0], network = pair[1] }],
  )
}

# It filters only the public addresses. The nodes talk to each other on the private network.
resource "scaleway_instance_security_group" "this" {
  name                    = "relais-${var.group}"
  zone                    = var.zone
  tags                    = local.tags
  stateful                = true
  inbound_default_policy  = "drop"
  outbound_default_policy = "accept"

  dynamic "inbound_rule" {
    for_each = local.inbound
    content {
      action   = "accept"
      protocol = "TCP"
      port     = inbound_rule.value.port
      ip_range = inbound_rule.value.network
    }
  }
}

resource "scaleway_vpc_private_network" "this" {
  name   = "relais-${var.group}"
  region = local.region
  tags   = local.tags
}

# Puts the machines on different hardware where possible.
resource "scaleway_instance_placement_group" "this" {
  name        = "relais-${var.group}"
  zone        = var.zone
  tags        = local.tags
  policy_type = "max_availability"
}

# Both addresses outlive a machine, so that devices and nodes find its replacement.
resource "scaleway_instance_ip" "public" {
  for_each = var.names
  zone     = var.zone
  tags     = local.tags
  type     = "routed_ipv4"
}

resource "scaleway_ipam_ip" "private" {
  for_each = var.names
  region   = local.region
  tags     = local.tags

  source {
    private_network_id = scaleway_vpc_private_network.this.id
  }
}

resource "scaleway_instance_server" "node" {
  for_each           = var.names
  name               = each.key
  zone               = var.zone
  type               = var.type
  image              = var.image
  tags               = concat(local.tags, [local.key_tag])
  ip_id              = scaleway_instance_ip.public[each.key].id
  security_group_id  = scaleway_instance_security_group.this.id
  placement_group_id = scaleway_instance_placement_group.this.id

  root_volume {
    size_in_gb            = var.disk_gb
    delete_on_termination = true
  }

  # Changing the first three would stop or replace all machines at once. The last one belongs to the resource below.
  lifecycle {
    ignore_changes = [type, image, root_volume, private_network]
  }
}

resource "scaleway_instance_private_nic" "node" {
  for_each           = var.names
  zone               = var.zone
  server_id          = scaleway_instance_server.node[each.key].id
  private_network_id = scaleway_vpc_private_network.this.id
  ipam_ip_ids        = [scaleway_ipam_ip.private[each.key].id]
}

output "instances" {
  description = "The machines by name."
  value = {
    for name in var.names : name => {
      id              = scaleway_instance_server.node[name].id
      host            = "root@${scaleway_instance_ip.public[name].address}"
      address         = scaleway_instance_ip.public[name].address
      cluster_address = split("/", scaleway_ipam_ip.private[name].address)[0]
    }
  }
}
