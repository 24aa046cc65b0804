# What Vagrant makes of a Vagrantfile for one machine, a line of JSON for each of some configurations of halab's:
# ruby evaluate.rb FOLDER MACHINE PROVIDER CONFIG [PROVIDER CONFIG ...]
# No hypervisor is asked, nor needs there be one.
require 'English'
require 'json'
require 'tmpdir'
require 'vagrant'

# In the place of the configuration of HashiCorp's plugin for VMware, which Debian has not: all that is used of it is its
# table of lines for the .vmx file.
class VmxConfig < Vagrant.plugin('2', :config)
  def vmx
    @vmx ||= {}
  end
end

class VmxPlugin < Vagrant.plugin('2')
  name 'vmx'
  config(:vmware_desktop, :provider) { VmxConfig }
end

# In the place of the configuration of vagrant-qemu, which Debian has not either: those of the names in its config.rb of 0.4.1
# that may be used. Any other is told as unknown.
class QemuConfig < Vagrant.plugin('2', :config)
  NAMES = %i[arch machine cpu smp memory ssh_port net_device firmware_format qemu_dir graceful_timeout extra_qemu_args].freeze
  attr_accessor(*NAMES)

  def initialize
    super
    NAMES.each { |name| public_send("#{name}=", UNSET_VALUE) }
  end

  def told
    NAMES.to_h { |name| [name, public_send(name)] }.reject { |_, value| value == UNSET_VALUE }.merge(unknown: _detected_errors)
  end
end

class QemuPlugin < Vagrant.plugin('2')
  name 'qemu'
  config(:qemu, :provider) { QemuConfig }
end

def size_of(own, machine, provider)
  case provider
  when 'libvirt'
    { name: "#{own.default_prefix}#{machine}", memory: own.memory, cpus: own.cpus }
  when 'virtualbox'
    # It is given its memory and processors by commands.
    by_command = own.customizations.to_h { |_, words| [words[2], words[3].to_i] }
    { name: own.name, memory: by_command['--memory'], cpus: by_command['--cpus'] }
  when 'qemu'
    words = own.extra_qemu_args
    { name: words[words.index('-name') + 1], memory: own.memory, cpus: own.smp, qemu: own.told }
  else
    { name: own.vmx['displayName'], memory: own.vmx['memsize'].to_i, cpus: own.vmx['numvcpus'].to_i }
  end
end

def evaluated(file, machine, provider, boxes)
  loader = Vagrant::Config::Loader.new(Vagrant::Config::VERSIONS, Vagrant::Config::VERSIONS_ORDER)
  loader.set(:root, file)
  found = Vagrant::Vagrantfile.new(loader, [:root]).machine_config(machine.to_sym, provider.to_sym, boxes, nil, false)
  vm = found[:config].vm
  own = vm.get_provider_config(provider.to_sym)
  # Of the plugin for libvirt: what the rootless lab asks of it, who says where a machine is reached, and words that it does not know.
  rootless =
    if provider == 'libvirt'
      asked = %i[uri system_uri qemu_use_session mgmt_attach storage_pool_path driver cpu_mode cpu_model uuid kernel initrd
                 qemu_use_agent qemu_args qemu_env serials channels watchdog_dev disks graphics_type video_type]
      {
        asked: asked.to_h { |name| [name, own.public_send(name)] },
        reached_by: VagrantPlugins::ProviderLibvirt::Driver.instance_method(:get_ipaddress).owner.name,
        unknown: own._detected_errors
      }
    end
  {
    rootless: rootless,
    box: vm.box,
    **size_of(own, machine, provider),
    halt_waits: vm.graceful_halt_timeout,
    networks: vm.networks.select { |type, _| type == :private_network }.map { |type, options| [type, options.slice(:ip, :auto_config)] },
    provisioners: vm.provisioners.map(&:name)
  }
end

folder, machine, *asked = ARGV
# With its environment Vagrant loads its plugins: that takes most of the time, and is done once.
boxes = Dir.mktmpdir { |nothing| Vagrant::Environment.new(cwd: nothing).boxes }
asked.each_slice(2) do |provider, config|
  # A Vagrantfile is a program: each time it runs in a process of its own.
  child = fork do
    ENV['HALAB_CONFIG'] = config
    puts JSON.generate(evaluated(File.join(folder, 'Vagrantfile'), machine, provider, boxes))
  end
  Process.wait(child)
  exit 1 unless $CHILD_STATUS.success?
end
